/**
 * Sends TPM 2.0 commands through the registers of a running VM's `tpm-crb` device, because the lab's guests have no TPM
 * tools. QEMU's qtest protocol reads and writes the guest's physical addresses.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";
import { virsh } from "./second-opinion.fixture.ts";

/** Registers and commands: TCG PC Client Platform TPM Profile, and TPM 2.0 Library, part 3. */
const program = `
import socket, struct, sys, time
name, action, secret = sys.argv[1], sys.argv[2], sys.argv[3].encode()
connection = socket.socket(socket.AF_UNIX)
connection.settimeout(20)
connection.connect("\\0" + name)
lines = connection.makefile("rw")
def ask(line):
    lines.write(line + "\\n"); lines.flush()
    words = lines.readline().split()
    assert words[0] == "OK", words
    return words[-1]
LOCALITY, REQUEST, START, BUFFER = 0xfed40008, 0xfed40040, 0xfed4004c, 0xfed40080
def send(code, handles, parameters=b""):
    password = bytes.fromhex("00000009 40000009 0000 00 0000")
    body = struct.pack(">%dI" % (1 + len(handles)), code, *handles) + (password if handles else b"") + parameters
    command = struct.pack(">HI", 0x8002 if handles else 0x8001, 6 + len(body)) + body
    ask("writel %#x 1" % LOCALITY); ask("writel %#x 1" % REQUEST)
    ask("write %#x %d 0x%s" % (BUFFER, len(command), command.hex()))
    ask("writel %#x 1" % START)
    for _ in range(200):
        if int(ask("readl %#x" % START), 16) == 0: break
        time.sleep(0.1)
    answer = bytes.fromhex(ask("read %#x 1024" % BUFFER)[2:])
    assert answer[6:10] == bytes(4), "command %#x failed with %s" % (code, answer[6:10].hex())
    return answer[10:]
sized = lambda data: struct.pack(">H", len(data)) + data
OWNER, PERSISTENT = 0x40000001, 0x81000010
STARTUP, CREATE_PRIMARY, EVICT_CONTROL, UNSEAL = 0x144, 0x131, 0x120, 0x15e
send(STARTUP, [], bytes(2))
if action == "seal":
    sealed_data = bytes.fromhex("0008 000b 00000452 0000 0010 0000")
    created = send(CREATE_PRIMARY, [OWNER], sized(sized(b"") + sized(secret)) + sized(sealed_data) + bytes(6))
    send(EVICT_CONTROL, [OWNER, int.from_bytes(created[:4], "big")], struct.pack(">I", PERSISTENT))
else:
    answer = send(UNSEAL, [PERSISTENT])
    print(answer[6:6 + int.from_bytes(answer[4:6], "big")].decode())
`;

export interface GuestTpm {
  seal(secret: string): Promise<void>;
  unseal(): Promise<string>;
}

/** Allows one action for each QEMU process. The VM must have no ACPI, so that its firmware leaves the TPM alone. */
export async function guestTpm(lab: Lab, host: string, vm: string): Promise<GuestTpm> {
  const name = `${lab.name}-${host}-${vm}-tpm`;
  const monitor = async (execute: string, args: object): Promise<void> => {
    const answer = await virsh(lab, host, "qemu-monitor-command", vm, JSON.stringify({ execute, arguments: args }));
    if (answer.includes('"error"')) throw new Error(`${execute} failed: ${answer}`);
  };
  const addr = { type: "unix", data: { path: name, abstract: true } };
  await monitor("chardev-add", {
    id: "registers",
    backend: { type: "socket", data: { addr, server: true, wait: false } },
  });
  await monitor("object-add", { "qom-type": "qtest", id: "qtest", chardev: "registers", log: "none" });
  const run = async (action: string, secret = ""): Promise<string> => {
    const [file, ...args] = [...lab.machineCommand(host), "python3", "-c", program, name, action, secret];
    return (await promisify(execFile)(file, args)).stdout.trim();
  };
  return { seal: async (secret) => void (await run("seal", secret)), unseal: async () => await run("unseal") };
}
