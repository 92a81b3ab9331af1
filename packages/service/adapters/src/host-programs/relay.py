"""One end of a relay, which compresses the connections of one migration or tests its path. See relay.ts.

The program needs the libzstd that QEMU uses, and no privileges.
"""
import contextlib, ctypes, hmac, os, queue, select, socket, struct, threading, time, zlib
from typing import Callable, Dict, List, Sequence, Tuple

from runtime import Message, fail, serve, start

Socket = socket.socket

LOOPBACK = "127.0.0.1"
LANES = ["test", "memory", "disks"]
# A frame begins with the size of its data, and the CRC-32 of the data of all frames so far.
HEADER = struct.Struct("!II")
MOST_CHUNK_BYTES = 1 << 20
MOST_FRAME_BYTES = 2 * MOST_CHUNK_BYTES
MOST_CONNECTIONS = 256
HANDSHAKE_S = 10
# Levels of zstd, fastest first. The level is chosen again after each section of the stream.
LEVELS = [-5, -1, 1, 3]
SECTION_BYTES = 16 << 20
# Unused rate may be made up for this long. QEMU's own limit allows bursts of the same length.
BURST_S = 0.1
# A test of the path ends after this many bytes, and waits this long for its other end.
TEST_BYTES, TEST_WAIT_S = 16 << 20, 5

settings: Message = {}
sent_bytes = {lane: 0 for lane in LANES}
due = 0.0
lock = threading.Lock()

zstd = ctypes.CDLL("libzstd.so.1")
zstd.ZSTD_createCCtx.restype = zstd.ZSTD_createDCtx.restype = ctypes.c_void_p
zstd.ZSTD_compressStream2.restype = zstd.ZSTD_decompressStream.restype = ctypes.c_ssize_t
ZSTD_LEVEL, ZSTD_FLUSH, ZSTD_END = 100, 1, 2


class Buffer(ctypes.Structure):
    """ZSTD_inBuffer and ZSTD_outBuffer of zstd.h."""

    _fields_ = [("address", ctypes.c_void_p), ("size", ctypes.c_size_t), ("position", ctypes.c_size_t)]

    def __init__(self, size: int) -> None:
        self.view = memoryview(bytearray(size))
        super().__init__(ctypes.addressof(ctypes.c_char.from_buffer(self.view)), size, 0)


def processor_times() -> List[int]:
    """Returns how long this thread has run, and how long it has waited for a processor."""
    try:
        with open("/proc/thread-self/schedstat") as file:
            return [int(word) for word in file.read().split()[:2]]
    except OSError:
        return [0, 0]


class Section:
    """Compresses harder while the link is the bottleneck, and less if it is not or if processors are scarce."""

    def __init__(self, step: int) -> None:
        self.step, self.times = step, processor_times()
        self.plain_bytes = self.wire_bytes = self.delayed_bytes = 0

    def next(self) -> "Section":
        ran, waited = (now - before for now, before in zip(processor_times(), self.times))
        delayed = self.delayed_bytes / self.wire_bytes
        change = -1 if waited > 2 * ran or delayed < 0.1 else 1 if delayed > 0.5 else 0
        return Section(min(max(self.step + change, 0), len(LEVELS) - 1))


def keep_rate(lane: str, size: int) -> bool:
    """Waits until the rate limit allows this many bytes. Returns True if it had to wait."""
    global due
    rate: float = settings.get(lane + "Bps") or 0
    with lock:
        sent_bytes[lane] += size
        if not rate:
            return False
        now = time.monotonic()
        due = max(due, now - BURST_S) + size * 8 / rate
        pause = due - now
    if pause > 0:
        time.sleep(pause)
    return pause > 0


def compress(qemu: Socket, peer: Socket, lane: str) -> None:
    """Each read becomes one frame, so that no byte waits for a later one."""
    context = ctypes.c_void_p(zstd.ZSTD_createCCtx())
    plain, frame = Buffer(min(settings["chunkBytes"], MOST_CHUNK_BYTES)), Buffer(MOST_FRAME_BYTES)
    section, checksum, link = Section(LEVELS.index(1)), 0, select.poll()
    link.register(peer, select.POLLOUT)
    while True:
        plain.size, plain.position, frame.position = qemu.recv_into(plain.view), 0, HEADER.size
        if plain.size == 0:
            return peer.shutdown(socket.SHUT_WR)
        if section.plain_bytes == 0:
            zstd.ZSTD_CCtx_setParameter(context, ZSTD_LEVEL, LEVELS[section.step])
        section.plain_bytes += plain.size
        mode = ZSTD_END if section.plain_bytes >= SECTION_BYTES else ZSTD_FLUSH
        if zstd.ZSTD_compressStream2(context, ctypes.byref(frame), ctypes.byref(plain), mode) != 0:
            fail("zstd cannot compress")
        size = frame.position
        checksum = zlib.crc32(frame.view[HEADER.size : size], checksum)
        HEADER.pack_into(frame.view, 0, size - HEADER.size, checksum)
        section.wire_bytes += size
        if keep_rate(lane, size) or not link.poll(0):
            section.delayed_bytes += size
        peer.sendall(frame.view[:size])
        if mode == ZSTD_END:
            section = section.next()


def fill(connection: Socket, view: memoryview) -> None:
    while len(view) > 0:
        size = connection.recv_into(view, len(view), socket.MSG_WAITALL)
        if size == 0:
            raise ConnectionError("the other end closed the connection")
        view = view[size:]


def read(connection: Socket, size: int) -> bytes:
    data = bytearray(size)
    fill(connection, memoryview(data))
    return bytes(data)


def decompress(qemu: Socket, peer: Socket, _lane: str) -> None:
    """QEMU gets no byte of a frame before its checksum is verified."""
    context, checksum = ctypes.c_void_p(zstd.ZSTD_createDCtx()), 0
    plain, frame = Buffer(MOST_CHUNK_BYTES + 1), Buffer(MOST_FRAME_BYTES)
    while True:
        header = peer.recv(HEADER.size)
        if not header:
            return qemu.shutdown(socket.SHUT_WR)
        size, expected = HEADER.unpack(header + read(peer, HEADER.size - len(header)))
        if size > MOST_FRAME_BYTES:
            fail("a frame was damaged on the network")
        fill(peer, frame.view[:size])
        checksum = zlib.crc32(frame.view[:size], checksum)
        if checksum != expected:
            fail("a frame was damaged on the network")
        frame.size, frame.position, plain.position = size, 0, 0
        result = zstd.ZSTD_decompressStream(context, ctypes.byref(plain), ctypes.byref(frame))
        if result < 0 or frame.position != size or plain.position == plain.size:
            fail("zstd cannot decompress")
        qemu.sendall(plain.view[: plain.position])


def carry(qemu: Socket, peer: Socket, lane: str) -> None:
    """Carries both directions. A broken connection breaks its counterpart, so that QEMU sees what it would see directly."""

    def run(direction: Callable[[Socket, Socket, str], None]) -> None:
        try:
            direction(qemu, peer, lane)
        except OSError:
            for connection in qemu, peer:
                try:
                    connection.shutdown(socket.SHUT_RDWR)
                except OSError:
                    pass

    for connection in qemu, peer:
        connection.settimeout(None)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Queued bytes add to the downtime.
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NOTSENT_LOWAT, 2 * settings["chunkBytes"])
    other = start(run, decompress)
    run(compress)
    other.join()


def listen(address: str, port: int, handle: Callable[[Socket], None], options: Sequence[Tuple[int, int, int]] = ()) -> int:
    family, kind, _, _, place = socket.getaddrinfo(address, port, type=socket.SOCK_STREAM)[0]
    server, slots = socket.socket(family, kind), threading.Semaphore(MOST_CONNECTIONS)
    for option in ((socket.SOL_SOCKET, socket.SO_REUSEADDR, 1), *options):
        server.setsockopt(*option)
    server.bind(place)
    server.listen()

    def serve_one(connection: Socket) -> None:
        try:
            with connection:
                handle(connection)
        except OSError:
            pass
        slots.release()

    def accept() -> None:
        while slots.acquire():
            start(serve_one, server.accept()[0])

    start(accept)
    return int(server.getsockname()[1])


def proof(role: bytes, challenges: bytes) -> bytes:
    return hmac.new(settings["secret"].encode(), role + challenges, "sha256").digest()


def expect_proof(peer: Socket, role: bytes, challenges: bytes) -> None:
    if not hmac.compare_digest(read(peer, 32), proof(role, challenges)):
        raise ConnectionError("the other end does not belong to this migration")


def admit(peer: Socket) -> str:
    """Returns the lane of a sender that knows the secret."""
    peer.settimeout(HANDSHAKE_S)
    challenges = os.urandom(16)
    peer.sendall(challenges)
    challenges += read(peer, 17)
    expect_proof(peer, b"sender", challenges)
    peer.sendall(proof(b"receiver", challenges))
    return LANES[challenges[-1]]


def connect(address: str, port: int, lane: str) -> Socket:
    peer = socket.create_connection((address, port), HANDSHAKE_S)
    own = os.urandom(16) + bytes([LANES.index(lane)])
    challenges = read(peer, 16) + own
    peer.sendall(own + proof(b"sender", challenges))
    expect_proof(peer, b"receiver", challenges)
    return peer


def receive(address: str, port: int, qemuPorts: Dict[str, int]) -> None:
    def handle(peer: Socket) -> None:
        lane = admit(peer)
        if lane in qemuPorts:
            with socket.create_connection((LOOPBACK, qemuPorts[lane]), HANDSHAKE_S) as qemu:
                carry(qemu, peer, lane)

    listen(address, port, handle)


def send(address: str, port: int, connections: Dict[str, int]) -> Dict[str, int]:
    def offer(lane: str) -> int:
        expected = threading.Semaphore(connections[lane])

        def handle(qemu: Socket) -> None:
            if expected.acquire(blocking=False):
                with connect(address, port, lane) as peer:
                    carry(qemu, peer, lane)

        # Linux sizes QEMU's send buffer by the window and the segments. The default on loopback is several megabytes.
        window = (socket.SOL_SOCKET, socket.SO_RCVBUF, settings["chunkBytes"] // 2)
        segment = (socket.IPPROTO_TCP, socket.TCP_MAXSEG, min(settings["chunkBytes"] // 18, 30000))
        return listen(LOOPBACK, 0, handle, (window, segment))

    connect(address, port, "test").close()
    return {lane: offer(lane) for lane in connections}


def busy_share(since: float, times: List[int]) -> float:
    """Share of the time in which this thread has run or waited for a processor."""
    return (sum(processor_times()) - sum(times)) / 1e9 / (time.monotonic() - since)


def receive_test(address: str, port: int, seconds: float) -> Message:
    """Measures only the second half, because TCP starts slowly and shapers allow a burst at first."""
    results: "queue.Queue[Message]" = queue.Queue()

    def handle(peer: Socket) -> None:
        admit(peer)
        buffer = bytearray(MOST_CHUNK_BYTES)
        total = peer.recv_into(buffer)
        began, times = time.monotonic(), processor_times()
        arrivals = [(0.0, total)]
        while total < TEST_BYTES and arrivals[-1][0] < seconds:
            size = peer.recv_into(buffer)
            if size == 0:
                raise ConnectionError("the other end closed the connection")
            total += size
            arrivals.append((time.monotonic() - began, total))
        # Resets the connection, so that the sender discards what it has queued.
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        end = arrivals[-1][0]
        half, before = max(arrival for arrival in arrivals if arrival[0] <= end / 2)
        results.put({"bps": (total - before) * 8 / (end - half), "busyShare": busy_share(began, times)})

    listen(address, port, handle)
    return results.get(timeout=seconds + TEST_WAIT_S)


def compression_bps() -> float:
    """Compresses the file of libzstd twice, because the first pass also allocates memory."""
    context, plain, frame = ctypes.c_void_p(zstd.ZSTD_createCCtx()), Buffer(MOST_CHUNK_BYTES), Buffer(MOST_FRAME_BYTES)
    with open("/proc/self/maps") as maps:
        path = next(line.split(None, 5)[5].strip() for line in maps if "libzstd" in line)
    with open(path, "rb") as file:
        plain.size = file.readinto(plain.view)
    zstd.ZSTD_CCtx_setParameter(context, ZSTD_LEVEL, 1)
    for _ in range(2):
        began, plain.position, frame.position = time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID), 0, 0
        zstd.ZSTD_compressStream2(context, ctypes.byref(frame), ctypes.byref(plain), ZSTD_END)
    return plain.size * 8 / (time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID) - began)


def send_test(address: str, port: int) -> Message:
    """Sends random bytes until the receiver has had enough. The receiver starts at the same time."""
    speed, data, deadline = compression_bps(), os.urandom(1 << 16), time.monotonic() + TEST_WAIT_S
    while True:
        try:
            peer = connect(address, port, "test")
            break
        except ConnectionRefusedError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.01)
    began, times = time.monotonic(), processor_times()
    with peer, contextlib.suppress(ConnectionError):
        while sent_bytes["test"] < 2 * TEST_BYTES:
            keep_rate("test", len(data))
            peer.sendall(data)
    return {"bps": speed, "busyShare": busy_share(began, times)}


def answer(request: Message) -> Message:
    settings.update(request.get("settings", {}))
    if "receiveTest" in request:
        return receive_test(**request["receiveTest"])
    if "sendTest" in request:
        return send_test(**request["sendTest"])
    if "receive" in request:
        receive(**request["receive"])
    return {"ports": send(**request["send"]) if "send" in request else {}, "sentBytes": dict(sent_bytes)}


def main() -> None:
    serve(answer)
