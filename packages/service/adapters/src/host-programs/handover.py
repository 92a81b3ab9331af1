"""One end of the hand-over of frames between the taps of a migrating guest. See tap-handover.ts. Needs root.

A tap counts a frame as sent only when QEMU reads it (Linux, tun_put_user). So the source knows afterwards which frames
a paused guest has not read, however late it hears of the pause.
"""
import base64, collections, ctypes, fcntl, os, select, socket, struct, threading, time
from typing import Deque, List, Optional, Tuple

from runtime import Message, emit, serve, start

# packet(7), socket(7), netdevice(7) and linux/filter.h.
SOL_PACKET, PACKET_AUXDATA, PACKET_VNET_HDR, ETH_P_ALL = 263, 8, 15, 3
SO_ATTACH_FILTER, SO_RCVBUFFORCE, SIOCSIFTXQLEN = 26, 33, 0x8943
AUXDATA, VLAN_VALID, TPID_VALID = struct.Struct("=3I4H"), 1 << 4, 1 << 6
ONLY_OUTGOING = [(0x20, 0, 0, 0xFFFFF004), (0x15, 0, 1, socket.PACKET_OUTGOING), (6, 0, 0, 1 << 18), (6, 0, 0, 0)]
# struct virtio_net_hdr keeps large frames and unfinished checksums valid.
VNET, NEEDS_CHECKSUM = struct.Struct("=2B4H"), 1
ADDRESS_BYTES = 12
LARGEST_FRAME_BYTES = 1 << 18

# Limits of one hand-over. The bytes also limit what is remembered for each tap.
MOST_BYTES, MOST_FRAMES = 4 << 20, 10000
# A guest that receives more in a second is captured only near the end of its copy, because each frame costs time.
CHEAP_FRAMES, CHEAP_BYTES, NEAR_S = 2000, 20 << 20, 5
# At its stop, QEMU may discard one frame of each queue and hold another (net_vm_change_state_handler, tap_send).
REPEATED_FRAMES, REPEATED_S = 2, 2
# A tap's usual queue has room for this many broadcasts and as many frames of the source.
FEW_FRAMES = 200
POLL_S, QUIET_S = 0.02, 0.25
DRAIN_S = 0.5


def number_of(tap: str, name: str) -> int:
    with open("/sys/class/net/{}/{}".format(tap, name)) as file:
        return int(file.read())


def packet_socket() -> socket.socket:
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    wire.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
    wire.setblocking(False)
    return wire


def with_tag(frame: bytes, auxdata: bytes) -> bytes:
    """Linux keeps the outer VLAN tag beside the frame."""
    status, _, _, _, _, tag, protocol = AUXDATA.unpack(auxdata)
    if not status & VLAN_VALID:
        return frame
    flags, kind, header_bytes, segment_bytes, checksum_start, checksum_offset = VNET.unpack_from(frame)
    header_bytes += 4 if header_bytes else 0
    checksum_start += 4 if flags & NEEDS_CHECKSUM else 0
    header = VNET.pack(flags, kind, header_bytes, segment_bytes, checksum_start, checksum_offset)
    end = VNET.size + ADDRESS_BYTES
    return header + frame[VNET.size : end] + struct.pack("!2H", protocol if status & TPID_VALID else 0x8100, tag) + frame[end:]


class Capture:
    """Remembers the frames that the guest has not read from one tap."""

    def __init__(self, tap: str) -> None:
        self.tap, self.wire = tap, packet_socket()
        queues = sum(name.startswith("tx-") for name in os.listdir("/sys/class/net/{}/queues".format(tap)))
        self.repeated = REPEATED_FRAMES * queues
        self.unread: Deque[Tuple[float, bytes]] = collections.deque()
        self.unread_bytes = self.seen = self.seen_bytes = 0
        self.lead_when_empty: Optional[int] = None
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in ONLY_OUTGOING))
        self.wire.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(ONLY_OUTGOING), ctypes.addressof(code)))
        self.wire.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, MOST_BYTES)
        self.wire.setsockopt(SOL_PACKET, PACKET_AUXDATA, 1)
        self.wire.bind((tap, ETH_P_ALL))

    def receive(self) -> None:
        now = time.monotonic()
        for _ in range(MOST_FRAMES):
            try:
                frame, extras, _, _ = self.wire.recvmsg(LARGEST_FRAME_BYTES, socket.CMSG_SPACE(AUXDATA.size))
            except OSError:
                return
            self.seen, self.seen_bytes = self.seen + 1, self.seen_bytes + len(frame)
            # The target receives broadcasts and multicasts itself.
            self.unread.append((now, b"" if frame[VNET.size] & 1 else with_tag(frame, extras[0][2])))
            self.unread_bytes += len(self.unread[-1][1])
            while self.unread_bytes > MOST_BYTES or len(self.unread) > MOST_FRAMES:
                self.take()

    def take(self) -> bytes:
        frame = self.unread.popleft()[1]
        self.unread_bytes -= len(frame)
        return frame

    def forget_read(self) -> None:
        try:
            gone = number_of(self.tap, "statistics/tx_packets") + number_of(self.tap, "statistics/tx_dropped")
        except OSError:
            return  # The tap vanishes with its QEMU.
        self.receive()
        lead = self.seen - gone
        self.lead_when_empty = lead if self.lead_when_empty is None else min(self.lead_when_empty, lead)
        count, oldest = lead - self.lead_when_empty, time.monotonic() - REPEATED_S
        while len(self.unread) > count + self.repeated or len(self.unread) > count and self.unread[0][0] < oldest:
            self.take()


class Source:
    def __init__(self, taps: List[str]) -> None:
        self.taps, self.lock = taps, threading.Lock()
        self.captures = [Capture(tap) for tap in taps]
        self.near_until = 0.0
        self.outbox: Deque[Tuple[int, bytes]] = collections.deque()
        self.allowed_bytes = self.sent_bytes = self.taken_bytes = self.taken = self.skipped = 0
        start(self.watch)

    def handle(self, request: Message) -> Message:
        with self.lock:
            if "near" in request or "allowedBytes" in request:
                self.near_until = time.monotonic() + NEAR_S
                self.captures = self.captures or [Capture(tap) for tap in self.taps]
                self.pump()
                self.allowed_bytes = max(self.allowed_bytes, request.get("allowedBytes", 0))
            self.pump()
            return {"missed": self.skipped + len(self.outbox)}

    def pump(self) -> None:
        taken_before = self.taken
        for nic, capture in enumerate(self.captures):
            if self.allowed_bytes == 0:
                capture.forget_read()
                continue
            capture.receive()
            for frame in filter(None, [capture.take() for _ in range(len(capture.unread))]):
                if self.taken == MOST_FRAMES or self.taken_bytes + len(frame) > MOST_BYTES:
                    self.skipped += 1
                    continue
                self.taken, self.taken_bytes = self.taken + 1, self.taken_bytes + len(frame)
                self.outbox.append((nic, frame))
        frames = []
        while self.outbox and self.sent_bytes + len(self.outbox[0][1]) <= self.allowed_bytes:
            nic, frame = self.outbox.popleft()
            self.sent_bytes += len(frame)
            frames.append((nic, base64.b64encode(frame).decode()))
        if frames or taken_before <= FEW_FRAMES < self.taken:
            emit(frames=frames, isBusy=self.taken > FEW_FRAMES)

    def watch(self) -> None:
        counted_at, counted = time.monotonic(), (0, 0)
        while self.allowed_bytes == 0:
            if self.captures and not any(len(one.unread) > one.repeated for one in self.captures):
                select.select([one.wire for one in self.captures], [], [], QUIET_S)
            # Right after a frame, the queue is never empty, and `lead_when_empty` would be too high.
            time.sleep(POLL_S)
            with self.lock:
                self.pump()
                now, totals = time.monotonic(), (sum(one.seen for one in self.captures), sum(one.seen_bytes for one in self.captures))
                is_costly = totals[0] - counted[0] > CHEAP_FRAMES or totals[1] - counted[1] > CHEAP_BYTES
                if is_costly and now > self.near_until and self.allowed_bytes == 0:
                    while self.captures:
                        self.captures.pop().wire.close()
                if is_costly or now > counted_at + 1:
                    counted_at, counted = now, totals if self.captures else (0, 0)
        while self.skipped < MOST_FRAMES:
            select.select([capture.wire for capture in self.captures], [], [])
            with self.lock:
                self.pump()


class Target:
    def __init__(self, taps: List[str]) -> None:
        self.taps, self.wires = taps, [packet_socket() for _ in taps]
        self.indexes = [socket.if_nametoindex(tap) for tap in taps]
        for wire, tap in zip(self.wires, taps):
            wire.bind((tap, 0))
        self.captures = [Capture(tap) for tap in taps]
        self.lengths: List[int] = []
        self.given = self.refused = 0

    def handle(self, request: Message) -> Message:
        # Linux drops a tap's frames while its length changes (dev_qdisc_change_tx_queue_len), so few frames get no room.
        if "frames" in request and (self.has_many_broadcasts() or request.get("isBusy")) and not self.lengths:
            self.lengths = [number_of(tap, "tx_queue_len") for tap in self.taps]
            self.set_lengths(MOST_FRAMES)
        for nic, frame in request.get("frames", []):
            try:
                self.wires[nic].send(base64.b64decode(frame))
                self.given += 1
            except OSError:
                self.refused += 1
        return {"given": self.given, "missed": self.refused}

    def has_many_broadcasts(self) -> bool:
        """Nobody reads the queues during the copy. Only the first call counts, because the guest runs soon after it."""
        captures, self.captures = self.captures, []
        for capture in captures:
            capture.receive()
            capture.wire.close()
        return any(one.seen > FEW_FRAMES or number_of(one.tap, "statistics/tx_dropped") > 0 for one in captures)

    def set_lengths(self, more: int) -> None:
        for wire, index, length in zip(self.wires, self.indexes, self.lengths):
            fcntl.ioctl(wire, SIOCSIFTXQLEN, struct.pack("16si20x", socket.if_indextoname(index).encode(), length + more))

    def finish(self) -> None:
        """A shorter queue drops its newest frames, so the guest gets time to read them."""
        deadline = time.monotonic() + DRAIN_S
        while sum(number_of(tap, "statistics/tx_packets") for tap in self.taps) < self.given and time.monotonic() < deadline:
            time.sleep(POLL_S)
        self.set_lengths(0)


sources: List[Source] = []
targets: List[Target] = []


def answer(request: Message) -> Message:
    if "take" in request:
        sources.append(Source(request["take"]))
    if "give" in request:
        targets.append(Target(request["give"]))
    return sources[0].handle(request) if sources else targets[0].handle(request) if targets else {}


def main() -> None:
    serve(answer, lambda: targets[0].finish() if targets else None)
