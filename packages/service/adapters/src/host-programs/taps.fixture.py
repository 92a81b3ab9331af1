"""Holds tap devices as QEMU does, for tests. Each line of input is a request in JSON, and gets one line as its answer."""
import fcntl, json, os, struct, sys
from typing import Dict, List

# linux/if_tun.h: a tap without packet information, with virtio's header and several queues; checksums and TCP segments.
TUNSETIFF, TUNSETOFFLOAD, FLAGS, OFFLOADS = 0x400454CA, 0x400454D0, 0x2 | 0x1000 | 0x4000 | 0x100, 0x3

queues: Dict[str, List[int]] = {}


def open_queue(name: str) -> int:
    queue = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(queue, TUNSETIFF, struct.pack("16sH22x", name.encode(), FLAGS))
    fcntl.ioctl(queue, TUNSETOFFLOAD, OFFLOADS)
    return queue


def read_all(queue: int) -> List[str]:
    frames: List[str] = []
    try:
        while True:
            frames.append(os.read(queue, 1 << 17).hex())
    except BlockingIOError:
        return frames


for line in sys.stdin:
    request = json.loads(line)
    tap = request["tap"]
    if "queues" in request:
        queues[tap] = [open_queue(tap) for _ in range(request["queues"])]
    for frame in request.get("write", []) * request.get("times", 1):
        os.write(queues[tap][0], bytes.fromhex(frame))
    print(json.dumps([frame for queue in queues[tap] for frame in read_all(queue)] if "read" in request else []), flush=True)
