"""What all programs on hosts have in common. See host-program.ts.

Each line of standard input is a request in JSON, and gets one line as its answer. A program may also send events. It
needs Python 3.6, stores nothing, and ends with its input. Loading it has no effect: its function `main` starts it.
"""
import ctypes, json, os, queue, signal, struct, threading, time
from typing import Any, Callable, Dict, List

Message = Dict[str, Any]

# A program that hangs during the switch-over pauses the guest for this long.
HANG_S = 10
# Longest time without a request. libvirt cancels the migration of a silent client after half of this time.
ORPHAN_S = 60
# Longest time for the last work of a program, and then for its last lines.
FINISH_S, FLUSH_S = 600, 1
TICK_S = 0.5

last_request = time.monotonic()
lines: "queue.Queue[bytes]" = queue.Queue()


def send(message: Message) -> None:
    """Never waits, because the controller may have stopped reading."""
    lines.put(json.dumps(message).encode() + b"\n")


def emit(**fields: Any) -> None:
    send({"event": fields})


def fail(why: object) -> None:
    try:
        os.write(2, "\n{}\n".format(why).encode())
    finally:
        os._exit(1)


def start(work: Callable[..., object], *arguments: object) -> threading.Thread:
    """An error in the thread ends the program."""

    def run() -> None:
        try:
            work(*arguments)
        except Exception as error:
            fail(error)

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def set_title(words: List[str]) -> None:
    """Overwrites the arguments of this process, whose addresses are fields 48 and 49 of its status (proc(5))."""
    with open("/proc/self/stat") as file:
        first, end = map(int, file.read().rpartition(")")[2].split()[45:47])
    if first < end:
        ctypes.memmove(first, "\0".join(words).encode()[: end - first - 1].ljust(end - first, b"\0"), end - first)


def write_lines() -> None:
    try:
        for line in iter(lines.get, b""):
            while line:
                line = line[os.write(1, line) :]
    except OSError:
        pass


def read_requests(handle: Callable[[Message], Message]) -> None:
    global last_request
    for line in open(0, "rb", closefd=False):
        # The controller may die in the middle of a line.
        if line.endswith(b"\n"):
            last_request = time.monotonic()
            send({"answer": handle(json.loads(line))})


def create_watchdog() -> Callable[[], None]:
    """Lets the kernel kill this process if it hangs or is stopped. Returns the function that postpones this."""
    librt, timer = ctypes.CDLL("librt.so.1"), ctypes.c_void_p()
    event = struct.pack("Pii", 0, signal.SIGKILL, 0).ljust(64, b"\0")  # sigevent(3type), with SIGEV_SIGNAL
    if librt.timer_create(time.CLOCK_MONOTONIC, event, ctypes.byref(timer)) != 0:
        fail("the watchdog cannot be created")

    def postpone() -> None:
        if librt.timer_settime(timer, 0, struct.pack("4l", 0, 0, HANG_S, 0), None) != 0:
            fail("the watchdog cannot be set")

    postpone()
    return postpone


def serve(handle: Callable[[Message], Message], finish: Callable[[], None] = lambda: None, finish_s: float = FINISH_S) -> None:
    """Answers requests until the input ends, the controller is silent or a signal arrives. Then runs `finish`."""
    global last_request
    postpone, last_request = create_watchdog(), time.monotonic()
    signals: List[int] = []
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda received, _frame: signals.append(received))

    def wait_for(thread: threading.Thread, is_due: Callable[[], bool]) -> None:
        while thread.is_alive() and not is_due():
            postpone()
            thread.join(TICK_S)

    writer = start(write_lines)
    wait_for(start(read_requests, handle), lambda: bool(signals) or time.monotonic() - last_request > ORPHAN_S)
    deadline = time.monotonic() + finish_s
    wait_for(start(finish), lambda: time.monotonic() > deadline)
    lines.put(b"")
    writer.join(FLUSH_S)
    os._exit(0)
