import { describe, expect, it } from "vitest";
import { sshCommandOf } from "./ssh-command.ts";

const read = (text: string) => {
  const command = sshCommandOf(text.split(" "));
  return command && [command.destination.options.join(" "), command.destination.host, command.before.join(" ")];
};

describe("parsing the ssh command of an inventory", () => {
  it.each([
    ["ssh kvm1", ["", "kvm1", ""]],
    ["/usr/bin/ssh -o BatchMode=yes root@kvm2", ["-o BatchMode=yes", "root@kvm2", ""]],
    ["ssh -qp2222 -lroot kvm3 -i key sudo -n", ["-q -p 2222 -l root -i key", "kvm3", "sudo -n"]],
    ["ssh -n -T -- kvm4 -x", ["-T", "kvm4", "-x"]],
    ["ssh kvm5 -- sudo", ["", "kvm5", "sudo"]],
  ])("%s", (text, parts) => expect(read(text)).toEqual(parts));

  it.each(["env", "sudo ssh kvm1", "ssh -t kvm1", "ssh -o RequestTTY=force kvm1", "ssh -S none kvm1", "ssh -p", "ssh"])(
    "returns nothing for %s",
    (text) => expect(read(text)).toBeUndefined(),
  );
});
