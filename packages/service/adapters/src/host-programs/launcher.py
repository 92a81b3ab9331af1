"""Runs one program many times over one connection, each time in a process of its own. See program-sessions.ts.

The first word of each line is the number of a run. The rest of an input line is a JSON list of words for the process
list, which starts the run; a request for it; or nothing, which ends its input. The launcher never waits for a single
reader, so a run that hangs delays no other.
"""
import json, os, select, sys, time
from typing import Callable, Dict, List, Optional

from runtime import FINISH_S, ORPHAN_S, TICK_S, create_watchdog, fail, set_title

CHUNK_BYTES = 1 << 16


class Inbox:
    def __init__(self, fd: int) -> None:
        self.fd, self.rest, self.is_open = fd, bytearray(), True

    def lines(self, data: bytes) -> List[bytearray]:
        self.rest += data
        if b"\n" not in data:
            return []
        *complete, self.rest = self.rest.split(b"\n")
        return complete

    def read(self) -> List[bytearray]:
        try:
            data = os.read(self.fd, CHUNK_BYTES)
        except BlockingIOError:
            return []
        except OSError:
            data = b""
        self.is_open = data != b""
        return self.lines(data)


class Outbox:
    def __init__(self, fd: int) -> None:
        self.fd, self.waiting = fd, bytearray()
        os.set_blocking(fd, False)

    def flush(self) -> None:
        try:
            if self.waiting:
                del self.waiting[: os.write(self.fd, self.waiting)]
        except BlockingIOError:
            pass
        except OSError:
            self.waiting.clear()


class Run:
    def __init__(self, main: Callable[[], None], words: List[str], others: List["Run"]) -> None:
        (its_input, to_it), (from_it, its_output) = os.pipe(), os.pipe()
        self.inbox, self.is_closing = Inbox(from_it), False
        self.outbox: Optional[Outbox] = Outbox(to_it)
        self.pid = os.fork()
        if self.pid == 0:
            try:
                for old, new in (its_input, 0), (its_output, 1), (its_output, 2):
                    os.dup2(old, new)
                for run in others + [self]:
                    run.close_input()
                    os.close(run.inbox.fd)
                set_title(words)
                main()
            finally:
                fail(sys.exc_info()[1])
        os.close(its_input)
        os.close(its_output)

    def close_input(self) -> None:
        if self.outbox is not None:
            os.close(self.outbox.fd)
        self.outbox = None

    def flush(self) -> None:
        if self.outbox is not None:
            self.outbox.flush()
            if self.is_closing and not self.outbox.waiting:
                self.close_input()


def launch(main: Callable[[], None]) -> None:
    """Ends when the input has ended or the controller is silent, and all runs are over."""
    postpone = create_watchdog()
    runs: Dict[bytes, Run] = {}
    requests, answers, heard = Inbox(0), Outbox(1), time.monotonic()
    os.set_blocking(0, False)
    # The loader may have read more than its own line.
    lines = requests.lines(sys.stdin.buffer.read1(CHUNK_BYTES))  # type: ignore
    while (requests.is_open or runs or answers.waiting) and time.monotonic() - heard < ORPHAN_S + (FINISH_S if runs else 0):
        postpone()
        for line in lines:
            number, _, text = bytes(line).partition(b" ")
            heard, run = time.monotonic(), runs.get(number)
            if text.startswith(b"["):
                runs[number] = Run(main, json.loads(text), list(runs.values()))
            elif run is not None and run.outbox is not None:
                run.outbox.waiting += text + b"\n" if text else b""
                run.is_closing = not text
        for run in runs.values():
            run.is_closing = run.is_closing or not requests.is_open
            run.flush()
        answers.flush()
        readers = [box.fd for box in [requests] + [run.inbox for run in runs.values()] if box.is_open]
        writers = [box.fd for box in [run.outbox for run in runs.values()] + [answers] if box is not None and box.waiting]
        ready = select.select(readers, writers, [], TICK_S if readers or writers else 0)[0]
        lines = requests.read() if requests.fd in ready else []
        for number, run in list(runs.items()):
            for line in run.inbox.read() if run.inbox.fd in ready else []:
                answers.waiting += b"\ntrunkline-program %s says %s\n" % (number, line)
            if not run.inbox.is_open:
                answers.waiting += b"\ntrunkline-program %s ends %d\n" % (number, os.waitpid(run.pid, 0)[1])
                runs.pop(number).close_input()
                os.close(run.inbox.fd)
