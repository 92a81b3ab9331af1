"""One end of a relay, which encrypts and compresses the connections of one migration. See relay.ts.

Each of QEMU's connections gets a TCP connection and a process of its own. The program needs Python's TLS 1.3, and the
libzstd that QEMU uses.
"""
import contextlib, ctypes, errno, functools, mmap, os, select, signal, socket, ssl, struct, threading, time
from typing import Callable, Dict, List, Optional, Set, Tuple, Union

from runtime import TICK_S, Message, create_watchdog, emit, fail, serve, set_title, start

Socket = socket.socket
# A port on loopback, or the path of a Unix socket.
Place = Union[int, str]

LOOPBACK = "127.0.0.1"
LANES = ["memory", "disks", "test"]
# A frame begins with its kind, the number of its connection, and the size of its data.
HEADER = struct.Struct("!BHI")
# RENEW asks for new keys. END ends one direction. RESET says that QEMU has broken the connection.
HELLO, PLAIN, ZSTD, RENEW, END, RESET = range(6)
LEAST_CHUNK_BYTES, MOST_CHUNK_BYTES = 1 << 14, 1 << 18
MOST_FRAME_BYTES = 2 * MOST_CHUNK_BYTES
RECORD_BYTES = 1 << 14
MOST_CONNECTIONS = 256
HANDSHAKE_S = 10
# A connection whose packets get no answer for this long is broken.
SILENCE_S = 60
# Longest wait of a held connection for the cancellation of its migration.
HOLD_S = 10
# Levels of zstd, after none, and the processor time that a connection needs with each, relative to the first.
LEVELS = [(0, 1.0), (-3, 2.6), (1, 3.5), (3, 4.8), (6, 10.0), (9, 15.0)]
# Interval in which a connection chooses its level and the size of its buffers.
SECTION_S = 0.05
# The link needs this long for the queued bytes. They keep it busy during compression, and add to the downtime.
QUEUE_S = 0.01
# Unused rate may be made up for this long. QEMU's own limit allows bursts of the same length.
BURST_S = 0.1
# Linux's include/uapi/linux/tcp.h. Python 3.6 may lack these names.
TCP_USER_TIMEOUT, TCP_NOTSENT_LOWAT = 18, 25
# MIG_RP_MSG_SHUT of QEMU's migration/migration.c, the target's last message. Four bytes with its error follow.
SHUT = b"\0\1\0\4"

zstd = ctypes.CDLL("libzstd.so.1")
zstd.ZSTD_createCCtx.restype = zstd.ZSTD_createDCtx.restype = ctypes.c_void_p
zstd.ZSTD_compressStream2.restype = zstd.ZSTD_decompressStream.restype = ctypes.c_ssize_t
ZSTD_LEVEL, ZSTD_CHECKSUM, ZSTD_FLUSH, ZSTD_END = 100, 201, 1, 2
if not ssl.HAS_TLSv1_3:
    raise SystemExit("its Python has no TLS 1.3")


class Shared(ctypes.Structure):
    """The memory that all processes of an end share. Limits are by lane, and the other arrays by connection."""

    _fields_ = [
        ("due", ctypes.c_double),
        ("limit_bps", ctypes.c_double * len(LANES)),
        ("sent_bytes", ctypes.c_uint64 * MOST_CONNECTIONS),
        ("link_bps", ctypes.c_double * MOST_CONNECTIONS),
    ]


class Buffer(ctypes.Structure):
    """ZSTD_inBuffer and ZSTD_outBuffer of zstd.h."""

    _fields_ = [("address", ctypes.c_void_p), ("size", ctypes.c_size_t), ("position", ctypes.c_size_t)]

    def __init__(self, size: int) -> None:
        self.view = memoryview(bytearray(size))
        super().__init__(ctypes.addressof(ctypes.c_char.from_buffer(self.view)), size, 0)


class QemuBroke(Exception):
    """A QEMU has broken its connection. libvirt knows why."""


def tls_context(is_server: bool, key: str, certificate: str, peer: str) -> ssl.SSLContext:
    """Trusts only the certificate of the other end. OpenSSL reads keys only from files, so it gets pipes."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    context.options |= ssl.OP_NO_TLSv1 | ssl.OP_NO_TLSv1_1 | ssl.OP_NO_TLSv1_2
    context.check_hostname, context.verify_mode = False, ssl.CERT_REQUIRED
    context.load_verify_locations(cadata=peer)
    pipes = [os.pipe(), os.pipe()]
    for (_, writer), text in zip(pipes, (certificate, key)):
        os.write(writer, text.encode())
        os.close(writer)
    context.load_cert_chain(*("/proc/self/fd/{}".format(reader) for reader, _ in pipes))
    return context


class Channel:
    """Frames over one TCP connection. TLS works in memory, so that the socket is read and written in large pieces."""

    def __init__(self, peer: Socket, is_server: bool, number: int = 0) -> None:
        self.peer, self.is_server, self.number = peer, is_server, number
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.wire, self.frame, self.filled = memoryview(bytearray(MOST_FRAME_BYTES)), Buffer(MOST_FRAME_BYTES), 0
        self.unsent = memoryview(b"")
        self.begin_session()
        peer.settimeout(HANDSHAKE_S)
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option, value in (socket.TCP_NODELAY, 1), (socket.TCP_KEEPIDLE, 10), (socket.TCP_KEEPINTVL, 10):
            peer.setsockopt(socket.IPPROTO_TCP, option, value)
        peer.setsockopt(socket.IPPROTO_TCP, TCP_USER_TIMEOUT, SILENCE_S * 1000)

    def begin_session(self) -> None:
        self.session = end.context and end.context.wrap_bio(self.incoming, self.outgoing, self.is_server)
        self.records, self.is_renewing, self.has_keys = 0, False, self.session is None

    def may_put(self) -> bool:
        """Python cannot update the keys of a session, so a new session follows before their limit (RFC 8446, 5.5)."""
        if self.session and self.records >= end.settings["recordsPerKey"] and not self.is_renewing:
            self.put(RENEW)
        return self.has_keys and not self.is_renewing

    def put(self, kind: int, frame: Optional[memoryview] = None) -> None:
        """`frame` begins with room for the header."""
        frame = frame or memoryview(bytearray(HEADER.size))
        HEADER.pack_into(frame, 0, kind, self.number, len(frame) - HEADER.size)
        self.records += len(frame) // RECORD_BYTES + 1
        self.is_renewing = kind == RENEW
        while frame:
            frame = frame[(self.session or self.outgoing).write(frame) :]

    def has_unsent(self) -> bool:
        self.unsent = self.unsent or memoryview(self.outgoing.read())
        return len(self.unsent) > 0

    def send(self) -> None:
        # A socket that was ready can refuse data while the kernel is short of memory.
        with contextlib.suppress(BlockingIOError):
            self.unsent = self.unsent[self.peer.send(self.unsent) :]

    def receive(self) -> None:
        size = self.peer.recv_into(self.wire)
        if size == 0:
            raise ConnectionError("the other end closed the connection")
        self.incoming.write(self.wire[:size])

    def fill(self, size: int) -> None:
        view, filled = self.frame.view, self.filled
        try:
            while filled < size:
                if self.session:
                    count: int = self.session.read(size - filled, view[filled:size])  # type: ignore
                    if not count:
                        raise ConnectionError("the other end closed the connection")
                else:
                    data = self.incoming.read(size - filled)
                    if not data:
                        raise ssl.SSLWantReadError()
                    count = len(data)
                    view[filled : filled + count] = data
                filled += count
        finally:
            self.filled = filled

    def take(self) -> Optional[int]:
        """Returns the kind of the next frame if it is complete. Its data is then in `frame`, up to the next call."""
        try:
            if self.session and not self.has_keys:
                self.session.do_handshake()
                self.has_keys = True
            self.fill(HEADER.size)
            kind, number, size = HEADER.unpack_from(self.frame.view)
            self.number = number if kind == HELLO and self.is_server else self.number
            if number != self.number or HEADER.size + size > MOST_FRAME_BYTES:
                raise ConnectionError("a frame does not belong to its connection")
            self.fill(HEADER.size + size)
        except ssl.SSLWantReadError:
            return None
        self.frame.position, self.frame.size, self.filled = HEADER.size, self.filled, 0
        if kind != RENEW:
            return int(kind)
        if not self.is_renewing:
            self.put(RENEW)
        self.begin_session()
        return self.take()

    def data(self) -> memoryview:
        return self.frame.view[HEADER.size : self.frame.size]

    def greet(self, lane: Optional[int] = None) -> int:
        """The sender names its lane, and gets an answer when the receiver has connected to QEMU."""
        deadline = time.monotonic() + HANDSHAKE_S
        while time.monotonic() < deadline:
            kind = self.take()
            if kind is not None:
                return self.data()[0]
            if lane is not None and self.has_keys:
                self.put(HELLO, memoryview(bytearray(HEADER.size) + bytes([lane])))
                lane = None
            self.peer.sendall(self.outgoing.read())
            self.receive()
        raise socket.timeout("timed out")


def processor_times() -> List[float]:
    """Returns how long this process has run, and how long it has waited for a processor."""
    try:
        with open("/proc/self/schedstat") as file:
            return [int(word) / 1e9 for word in file.read().split()[:2]]
    except OSError:
        return [time.process_time(), 0]


class Section:
    """What a connection has done in a short time."""

    def __init__(self) -> None:
        self.began, self.times = time.monotonic(), processor_times()
        self.plain_bytes = self.wire_bytes = 0
        self.link_wait_s = self.limit_wait_s = 0.0


class Effort:
    """Compresses harder while the link is the bottleneck, and less if the processor is, or if others need it."""

    def __init__(self) -> None:
        self.step = 1
        # The most that the link may carry. The figure grows while the link delays nothing, so that it is tested again.
        self.link_bytes_per_s = float("inf")

    def observe(self, section: Section, passed_s: float) -> None:
        ran, waited = (now - before for now, before in zip(processor_times(), section.times))
        delayed, step = (section.link_wait_s + section.limit_wait_s) / passed_s, self.step
        self.link_bytes_per_s = section.wire_bytes / passed_s if delayed > 0.2 else self.link_bytes_per_s * 1.3
        # Short runs wait long for a processor even if they take little from others.
        busy, harder = (ran + min(waited, ran)) / passed_s, min(step + 1, len(LEVELS) - 1)
        is_scarce = waited > ran and ran > 0.25 * passed_s
        is_too_slow = ran + waited > 0.5 * passed_s and delayed < 0.05
        beats_link = step == 1 and section.plain_bytes / passed_s > self.link_bytes_per_s
        if is_scarce or (is_too_slow and not beats_link):
            self.step = max(step - 1, 0)
        elif step > 0 and section.wire_bytes > 0.95 * section.plain_bytes:
            self.step = 1
        elif delayed > 0.2 and busy * LEVELS[harder][1] / LEVELS[step][1] < 1:
            self.step = harder


class Carrier:
    """Carries both directions of one connection. No byte waits for a later one, and QEMU gets only verified bytes."""

    def __init__(self, qemu: Socket, channel: Channel, lane: int, is_held: bool = False) -> None:
        self.qemu, self.channel, self.lane, self.is_held = qemu, channel, lane, is_held
        self.effort = Effort() if end.settings.get("compresses") else None
        self.compressor, self.decompressor = (ctypes.c_void_p(new()) for new in (zstd.ZSTD_createCCtx, zstd.ZSTD_createDCtx))
        self.read, self.packed, self.unpacked = Buffer(MOST_FRAME_BYTES), Buffer(MOST_FRAME_BYTES), Buffer(MOST_FRAME_BYTES)
        self.level, self.link_bps, self.section = 0, 0.0, Section()
        self.unwritten = memoryview(b"")
        self.is_reading = self.is_writing = True
        self.is_broken = self.has_reset = self.has_result = False
        zstd.ZSTD_CCtx_setParameter(self.compressor, ZSTD_CHECKSUM, int(channel.session is None))
        self.size_buffers(0)
        for connection in qemu, channel.peer:
            connection.setblocking(False)

    def size_buffers(self, bytes_per_s: float) -> None:
        queue_bytes = max(int(bytes_per_s * QUEUE_S), 2 * LEAST_CHUNK_BYTES)
        self.chunk_bytes = min(queue_bytes // 2, MOST_CHUNK_BYTES)
        self.channel.peer.setsockopt(socket.IPPROTO_TCP, TCP_NOTSENT_LOWAT, queue_bytes)

    def run(self) -> None:
        try:
            self.carry()
        except OSError as error:
            raise QemuBroke() if self.is_broken else error

    def carry(self) -> None:
        qemu, channel, peer, postpone = self.qemu, self.channel, self.channel.peer, create_watchdog()
        while True:
            postpone()
            while not self.unwritten and self.take():
                pass
            may_put = (self.is_reading or self.is_broken) and channel.may_put()
            if may_put and self.is_broken and not self.has_reset:
                channel.put(RESET)
                self.has_reset, self.is_reading = True, False
            has_unsent, now = channel.has_unsent(), time.monotonic()
            if not (self.is_reading or self.is_writing or self.unwritten or has_unsent):
                return
            early_s = end.shared.due - now if end.shared.limit_bps[self.lane] and self.is_reading else 0
            readers = [qemu] * (may_put and self.is_reading and not has_unsent and early_s <= 0)
            readers += [peer] * (not self.unwritten)
            writers = [qemu] * bool(self.unwritten) + [peer] * has_unsent
            readable, writable, _ = select.select(readers, writers, [], min(early_s, QUEUE_S) if early_s > 0 else TICK_S)
            if has_unsent:
                self.section.link_wait_s += time.monotonic() - now
            elif early_s > 0:
                self.section.limit_wait_s += time.monotonic() - now
            if peer in writable:
                channel.send()
            if peer in readable:
                channel.receive()
            try:
                if qemu in writable:
                    self.unwritten = self.unwritten[qemu.send(self.unwritten) :]
                if qemu in readable and channel.may_put():
                    self.put(qemu.recv_into(self.read.view[HEADER.size :], self.chunk_bytes))
            except BlockingIOError:
                pass
            except ConnectionError:
                self.is_broken, self.unwritten = True, memoryview(b"")

    def take(self) -> bool:
        kind, frame, unpacked = self.channel.take(), self.channel.frame, self.unpacked
        is_main = self.is_held and self.channel.number == end.main_number
        if kind is None:
            return False
        if kind == RESET or (kind == END and is_main and self.is_reading and not self.has_result):
            raise QemuBroke()
        if kind == END:
            self.is_writing = False
            if not self.is_held:
                with contextlib.suppress(OSError):
                    self.qemu.shutdown(socket.SHUT_WR)
            return True
        data = self.channel.data()
        if kind == ZSTD:
            unpacked.position = 0
            while frame.position < frame.size and unpacked.position < unpacked.size:
                if zstd.ZSTD_decompressStream(self.decompressor, ctypes.byref(unpacked), ctypes.byref(frame)) < 0:
                    raise ConnectionError("a frame was damaged on the network")
            data = unpacked.view[: unpacked.position]
        if is_main and data[-8:-4] == SHUT:
            self.has_result = True
            if any(data[-4:]):
                raise QemuBroke()
        if not self.is_broken:
            self.unwritten = data
        return True

    def put(self, size: int) -> None:
        if size == 0:
            self.is_reading = False
            return self.channel.put(END)
        if self.effort and self.effort.step:
            self.channel.put(ZSTD, self.compress(size, LEVELS[self.effort.step][0]))
        else:
            self.channel.put(PLAIN, self.read.view[: HEADER.size + size])
        shared, section, now = end.shared, self.section, time.monotonic()
        wire_bytes, number = self.channel.outgoing.pending, self.channel.number
        shared.sent_bytes[number] += wire_bytes
        if shared.limit_bps[self.lane]:
            # Without a lock: an update that is lost lets one frame pass early.
            shared.due = max(shared.due, now - BURST_S) + wire_bytes * 8 / shared.limit_bps[self.lane]
        section.plain_bytes, section.wire_bytes = section.plain_bytes + size, section.wire_bytes + wire_bytes
        passed_s = now - section.began
        if passed_s >= SECTION_S:
            if section.link_wait_s > 0.1 * passed_s:
                bps = section.wire_bytes * 8 / passed_s
                self.link_bps = 0.8 * (self.link_bps or bps) + 0.2 * bps
                shared.link_bps[number] = max(shared.link_bps[number], self.link_bps)
            if self.effort:
                self.effort.observe(section, passed_s)
            self.size_buffers(section.wire_bytes / passed_s)
            self.section = Section()

    def compress(self, size: int, level: int) -> memoryview:
        """zstd takes another level only after the end of its own frame, and then forgets the data so far."""
        read, packed = self.read, self.packed
        read.position = packed.position = HEADER.size

        def flush(read_bytes: int, mode: int) -> None:
            read.size = HEADER.size + read_bytes
            if zstd.ZSTD_compressStream2(self.compressor, ctypes.byref(packed), ctypes.byref(read), mode) != 0:
                fail("zstd cannot compress")

        if level != self.level:
            flush(0, ZSTD_END)
            zstd.ZSTD_CCtx_setParameter(self.compressor, ZSTD_LEVEL, level)
            self.level = level
        flush(size, ZSTD_FLUSH)
        return packed.view[: packed.position]


def address_of(place: Place) -> Union[str, Tuple[str, int]]:
    return place if isinstance(place, str) else (LOOPBACK, place)


def qemu_socket(place: Place) -> Socket:
    new = socket.socket(socket.AF_UNIX if isinstance(place, str) else socket.AF_INET)
    if isinstance(place, int):
        new.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Linux sizes QEMU's send buffer by the window and the segments. The default on loopback is several megabytes.
        new.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, MOST_CHUNK_BYTES // 4)
        new.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 8000)
    else:
        # QEMU's user creates sockets here. Others can neither list them, nor remove them, nor share their group.
        os.makedirs(os.path.dirname(place), exist_ok=True)
        os.chmod(os.path.dirname(place), 0o3733)
    return new


def listen_on_network(address: Optional[str], ports: range) -> Socket:
    """Takes the lowest free port, as libvirt does."""
    for port in ports:
        for family, _, _, _, place in socket.getaddrinfo(address, port, 0, socket.SOCK_STREAM, 0, socket.AI_PASSIVE)[::-1]:
            try:
                server = socket.socket(family)
                server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                server.bind(place)
                server.listen(MOST_CONNECTIONS)
                return server
            except OSError as error:
                if error.errno == errno.EADDRINUSE:
                    break
                if error.errno != errno.EAFNOSUPPORT:
                    raise
    raise OSError("no migration port is free")


def hold(connection: Socket) -> None:
    """Discards the data of a connection until QEMU closes it.

    QEMU before 11.0 can crash if one of several connections breaks, but not if its migration is cancelled first.
    """
    deadline = time.monotonic() + HOLD_S
    with connection, contextlib.suppress(OSError):
        connection.settimeout(HOLD_S)
        while time.monotonic() < deadline and connection.recv(MOST_FRAME_BYTES):
            pass


class End:
    """The process that listens, and starts a process for each connection."""

    def __init__(self) -> None:
        self.settings: Message = {}
        self.context: Optional[ssl.SSLContext] = None
        self.shared = Shared.from_buffer(mmap.mmap(-1, ctypes.sizeof(Shared)))
        self.lanes: List[str] = []
        self.main_number = -1
        self.paths: List[str] = []
        self.pid = os.getpid()
        self.pids: Set[int] = set()
        self.threads: List[threading.Thread] = []
        self.lock, self.is_closed = threading.Lock(), False

    def in_process(self, connection: Socket, work: Callable[[], None], ready: threading.Event, is_held: bool) -> None:
        """Both processes have a held connection, so that it survives the death of either."""
        with self.lock:
            if self.is_closed:
                return
            reader, writer = os.pipe()
            pid = os.fork()
            if pid == 0:
                self.become_carrier(connection, writer, work, is_held)
            self.pids.add(pid)
            os.close(writer)
        if not is_held:
            connection.close()
        with open(reader, "rb") as words:
            is_known = words.read(1) == b"+"
            ready.set()
            why = words.read().decode(errors="replace").strip()
        with self.lock:
            self.pids.discard(pid)
        status = os.waitpid(pid, 0)[1]
        # Strangers may connect to the receiver, and do not concern the migration.
        if status != 0 and (is_known or self.lanes) and not self.is_closed:
            emit(broke="its process was killed, or it hung" if os.WIFSIGNALED(status) else why, isHeld=is_held)
        if is_held:
            hold(connection)

    def become_carrier(self, connection: Socket, words: int, work: Callable[[], None], is_held: bool) -> None:
        try:
            for standard in 0, 1, 2:
                os.dup2(words, standard)
            for other in map(int, os.listdir("/proc/self/fd")):
                if other > 2 and other != connection.fileno():
                    os.closerange(other, other + 1)
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            set_title(self.settings.get("title", ["python3", "trunkline-relay"]))
            work()
            os._exit(0)
        except BaseException as error:
            if is_held and os.getppid() != self.pid:
                hold(connection)
            fail(error)

    def spawn(self, connection: Socket, work: Callable[[], None], is_held: bool = False) -> threading.Event:
        ready = threading.Event()
        thread = start(self.in_process, connection, work, ready, is_held)
        with self.lock:
            self.threads = [one for one in self.threads if one.is_alive()] + [thread]
        return ready

    def receive(self, address: Optional[str], port: int, qemuPorts: Dict[str, Place], lastPort: int = 0) -> Message:
        def reserve(place: Place) -> Place:
            with qemu_socket(place) as probe:
                if place != 0:
                    return place
                probe.bind((LOOPBACK, 0))
                return int(probe.getsockname()[1])

        def carry(peer: Socket) -> None:
            channel = Channel(peer, True)
            lane = channel.greet()
            place = places.get(LANES[lane])
            channel.put(HELLO, memoryview(bytearray(HEADER.size + 1)))
            if place is None:
                return peer.sendall(channel.outgoing.read())
            os.write(2, b"+")
            qemu = qemu_socket(place)
            qemu.connect(address_of(place))
            Carrier(qemu, channel, lane).run()

        def accept() -> None:
            while True:
                peer = server.accept()[0]
                if len(self.pids) < MOST_CONNECTIONS:
                    self.spawn(peer, functools.partial(carry, peer))
                else:
                    peer.close()

        server = listen_on_network(address, range(port, max(port, lastPort) + 1))
        places = {lane: reserve(place) for lane, place in qemuPorts.items()}
        self.paths += [place for place in places.values() if isinstance(place, str)]
        start(accept)
        return {"port": server.getsockname()[1], "ports": places}

    def send(self, address: str, port: int, connections: Dict[str, int], qemuPorts: Dict[str, Place] = {}) -> Message:
        def connect(lane: str, number: int) -> Channel:
            channel = Channel(socket.create_connection(target, HANDSHAKE_S), False, number)
            channel.greet(LANES.index(lane))
            return channel

        def carry(qemu: Socket, lane: str, number: int, is_held: bool) -> None:
            channel = connect(lane, number)
            os.write(2, b"+")
            Carrier(qemu, channel, LANES.index(lane), is_held).run()

        def accept(server: Socket, lane: str) -> None:
            is_held = lane == "memory" and bool(self.settings.get("holds"))
            for count in range(connections[lane]):
                qemu = server.accept()[0]
                with self.lock:
                    number = len(self.lanes)
                    self.lanes.append(lane)
                is_main = lane == "memory" and count == 0
                self.main_number = number if is_main else self.main_number
                ready = self.spawn(qemu, functools.partial(carry, qemu, lane, number, is_held), is_held)
                # QEMU before 8.0 takes the first connection that arrives for its main one.
                if is_main:
                    ready.wait()
            server.close()

        def offer(lane: str) -> Place:
            place = qemuPorts.get(lane, 0)
            server = qemu_socket(place)
            server.bind(address_of(place))
            if isinstance(place, str):
                self.paths.append(place)
                os.chmod(place, 0o600)
                os.chown(place, user_of(self.settings["pidFile"]), -1)
            server.listen(MOST_CONNECTIONS)
            start(accept, server, lane)
            return place or int(server.getsockname()[1])

        target = (address, port)
        probe = connect("test", 0)
        with probe.peer:
            target = probe.peer.getpeername()[:2]
        protocol = probe.session and probe.session.version()
        return {"protocol": protocol, "address": target[0], "ports": {lane: offer(lane) for lane in connections}}

    def answer(self, request: Message) -> Message:
        self.settings.update(request.get("settings", {}))
        for at, lane in enumerate(LANES):
            self.shared.limit_bps[at] = self.settings.get(lane + "Bps") or 0
        if "tls" in request:
            self.context = tls_context("receive" in request, **request["tls"])
        if "receive" in request:
            return self.receive(**request["receive"])
        if "send" in request:
            return self.send(**request["send"])
        if "read" in request:
            return {"isRoot": os.geteuid() == 0, "texts": [text_of(path) for path in request["read"]]}

        def total(values: List[float], lane: str) -> float:
            return sum(value for value, its_lane in zip(values, self.lanes) if its_lane == lane)

        sent_bytes = {lane: total(self.shared.sent_bytes, lane) for lane in LANES}
        return {"sentBytes": sent_bytes, "linkBps": total(self.shared.link_bps, "memory")}

    def finish(self) -> None:
        if self.settings.get("outlives"):
            self.join()
        with self.lock:
            self.is_closed = True
            for pid in self.pids:
                os.kill(pid, signal.SIGKILL)
        self.join()
        for path in self.paths:
            with contextlib.suppress(OSError):
                os.unlink(path)

    def join(self) -> None:
        while any(thread.is_alive() for thread in self.threads):
            for thread in self.threads:
                thread.join()


def text_of(path: str) -> Optional[str]:
    with contextlib.suppress(OSError), open(path) as file:
        return file.read()
    return None


def user_of(pid_file: str) -> int:
    with open(pid_file) as pid, open("/proc/{}/status".format(int(pid.read()))) as status:
        return next(int(line.split()[2]) for line in status if line.startswith("Uid:"))


end: End


def main() -> None:
    global end
    end = End()
    serve(end.answer, end.finish, float("inf"))
