"""Limits the pause of a migrating guest on its source. See switch-over-guard.ts.

The guard carries the libvirt connection that calls Perform and Confirm. It either gives the permit or cancels the
migration, never both. Only closing the sockets of a QEMU that hears no abort needs root.
"""
import base64, os, re, socket, struct, subprocess, threading, time
from typing import List, Optional, Sequence, Set, Tuple

import runtime
from runtime import Message, emit, fail, serve, start

# libvirt, src/rpc/virnetprotocol.x and src/remote/remote_protocol.x: size, program, version, procedure, type, serial, status.
HEADER = struct.Struct("!7I")
REMOTE = 0x20008086
ABORT_JOB, GET_STATE, GET_JOB_STATS, PERFORM, CONFIRM = 164, 212, 298, 305, 307
PAUSED_BY_MIGRATION = struct.pack("!2i", 3, 2)
NO_FLAGS = NO_PARAMETERS = NO_COOKIE = bytes(4)
OWN_SERIALS = 1 << 30
TICK_S = 0.1
# A healthy pause is usually over before the sockets are read for the first time.
SAMPLE_S = 0.25
TOOL_S = 2

os.environ["PATH"] += ":/usr/sbin:/sbin"


def packets_of(buffer: bytearray) -> List[Tuple[bytes, int, int, int]]:
    """Takes the complete packets from the buffer, each with its procedure, serial and status."""
    found = []
    while len(buffer) >= HEADER.size and len(buffer) >= HEADER.unpack_from(buffer)[0]:
        size, program, _, procedure, _, serial, status = HEADER.unpack_from(buffer)
        found.append((bytes(buffer[:size]), procedure if program == REMOTE else 0, serial, status))
        del buffer[: max(size, HEADER.size)]
    return found


def run(*command: str) -> str:
    try:
        quiet = subprocess.DEVNULL
        return subprocess.run(command, stdin=quiet, stdout=subprocess.PIPE, stderr=quiet, timeout=TOOL_S).stdout.decode()
    except (OSError, subprocess.TimeoutExpired):
        return ""


class Stream:
    """The connections of the source's QEMU, and those of its relay."""

    def __init__(self, peers: List[Message], sockets: Sequence[str] = (), processes: str = "") -> None:
        places = {place[4][:2] for peer in peers for place in socket.getaddrinfo(peer["host"], peer["port"])}
        self.filter = " or ".join(("dst [{}]:{}" if ":" in place[0] else "dst {}:{}").format(*place) for place in places)
        self.sockets, self.processes = " or ".join("src " + pattern for pattern in sockets), processes

    def sample(self) -> Tuple[int, int]:
        """Returns a number that grows with each acknowledgement, also a selective one, and the bytes that wait for one."""
        text = run("ss", "-Htni", self.filter)
        counts = [re.findall(pattern, text, re.M) for pattern in (r"(?:bytes_acked|delivered):(\d+)", r"^\S+ +\d+ +(\d+) ")]
        unread = re.findall(r"ESTAB +(\d+)", run("ss", "-Hxn", self.sockets)) if self.sockets else []
        return sum(map(int, counts[0])), sum(map(int, counts[1] + unread))

    def cut(self) -> None:
        """QEMU writes its last pass with its main lock held, and hears no abort meanwhile."""
        as_root: List[str] = [] if os.getuid() == 0 else ["sudo", "-n"]
        if not self.processes:
            run(*as_root, "ss", "-Kt", self.filter)
            return
        # The relay runs as root if the login can.
        run("pkill", "-KILL", "-f", self.processes)
        run(*as_root, "pkill", "-KILL", "-f", self.processes)


class Guard:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.daemon = socket.socket(socket.AF_UNIX)
        self.upward = bytearray()
        self.own_calls: Set[int] = set()
        self.stream: Optional[Stream] = None
        self.limit_s = 0.0
        self.copies_disks = False
        # "idle": this connection holds no job. "copying": Perform runs. "copied": it has succeeded.
        self.phase = "idle"
        self.domain = self.flags = b""
        self.is_paused = self.is_permitted = self.has_given_up = False

    def handle(self, request: Message) -> Message:
        if "sockets" in request:
            self.connect(request["sockets"])
        if "stream" in request:
            self.stream = Stream(**request["stream"])
            self.limit_s, self.copies_disks = request["limitMs"] / 1000, request["copiesDisks"]
        with self.lock:
            if not self.has_given_up:
                self.is_permitted = self.is_permitted or "permit" in request
                self.pass_up(base64.b64decode(request.get("data", "")))
            return {"isPermitted": self.is_permitted}

    def connect(self, paths: List[str]) -> None:
        if not any(os.access(os.path.join(folder, "ss"), os.X_OK) for folder in os.get_exec_path()):
            fail("ss of iproute2 is missing")
        for path in paths:
            error = self.daemon.connect_ex(path)
            if error == 0:
                start(self.pass_down)
                return
        fail("{}: {}".format(path, os.strerror(error)))

    def pass_up(self, data: bytes) -> None:
        self.upward += data
        for packet, procedure, _, _ in packets_of(self.upward):
            if procedure == PERFORM:
                # The arguments begin with the domain's name, UUID and ID, and end with the flags.
                name_bytes = struct.unpack_from("!I", packet, HEADER.size)[0] + 3 & ~3
                self.domain, self.flags = packet[HEADER.size :][: 4 + name_bytes + 20], packet[-4:]
                self.phase, self.is_paused = "copying", False
            if procedure == CONFIRM:
                self.phase = "idle"
            self.daemon.sendall(packet)

    def pass_down(self) -> None:
        downward = bytearray()
        for data in iter(lambda: self.daemon.recv(1 << 16), b""):
            downward += data
            with self.lock:
                for packet, procedure, serial, status in packets_of(downward):
                    if procedure == PERFORM and self.phase == "copying":
                        # After a failure, libvirt resumes the guest itself.
                        self.phase = "idle" if status else "copied"
                    if serial < OWN_SERIALS:
                        emit(data=base64.b64encode(packet).decode())
                        continue
                    self.own_calls.discard(procedure)
                    if procedure == GET_STATE:
                        self.is_paused = packet[HEADER.size :] == PAUSED_BY_MIGRATION
                    if procedure == CONFIRM:
                        self.phase = "idle"
        fail("libvirt closed the connection")

    def call(self, procedure: int, arguments: bytes = b"") -> None:
        """Does nothing while the same call is unanswered. The caller holds the lock."""
        if procedure not in self.own_calls:
            self.own_calls.add(procedure)
            body = self.domain + arguments
            self.daemon.sendall(HEADER.pack(HEADER.size + len(body), REMOTE, 1, procedure, 0, OWN_SERIALS + procedure, 0) + body)

    def is_guarding(self) -> bool:
        return self.phase != "idle" and not self.is_permitted

    def watch(self) -> None:
        """Counts ticks instead of reading a clock, so that a source without free processors does not blame the target."""
        stalled_s = silent_s = sampled_s = 0.0
        heard, acknowledged = runtime.last_request, None
        while not self.has_given_up:
            time.sleep(TICK_S)
            with self.lock:
                if self.is_guarding():
                    self.call(GET_STATE, NO_FLAGS)
                if not (self.is_guarding() and self.is_paused):
                    stalled_s = silent_s = sampled_s = 0.0
                    continue
            stalled_s, sampled_s = stalled_s + TICK_S, sampled_s + TICK_S
            silent_s, heard = silent_s + TICK_S if heard == runtime.last_request else 0, runtime.last_request
            if self.phase == "copying" and self.stream is not None and sampled_s >= SAMPLE_S:
                before, (acknowledged, unsent), sampled_s = acknowledged, self.stream.sample(), 0
                if before not in (None, acknowledged) or self.is_source_busy(unsent):
                    stalled_s = 0
            if max(stalled_s, silent_s) >= self.limit_s:
                self.give_up("silent" if silent_s >= self.limit_s else "stalled" if self.phase == "copying" else "unasked")

    def is_source_busy(self, unsent: int) -> bool:
        """A QEMU that neither answers nor sends flushes its disks, for example. With copied disks, it may wait for the target."""
        with self.lock:
            is_silent = GET_JOB_STATS in self.own_calls
            self.call(GET_JOB_STATS, NO_FLAGS)
        return is_silent and unsent == 0 and not self.copies_disks

    def give_up(self, why: str = "silent") -> None:
        with self.lock:
            if not self.is_guarding():
                return
            if not self.has_given_up:
                emit(gaveUp=why)
            self.has_given_up = True
        is_cut = False
        while self.phase != "idle":
            with self.lock:
                if self.phase == "copying":
                    self.call(ABORT_JOB)
                    self.call(GET_STATE, NO_FLAGS)
                elif self.phase == "copied":
                    self.call(CONFIRM, NO_PARAMETERS + NO_COOKIE + self.flags + struct.pack("!i", 1))
            time.sleep(TICK_S)
            if self.phase == "copying" and self.is_paused and self.stream is not None and not is_cut:
                is_cut = True
                self.stream.cut()
        emit(hasEnded=True)


def main() -> None:
    guard = Guard()
    start(guard.watch)
    serve(guard.handle, guard.give_up)
