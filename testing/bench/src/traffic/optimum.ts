/**
 * The least traffic between racks, by HiGHS. Each rack is treated as one large host, and small flows are left out, so no
 * real placement is better.
 */
import { TrunklineError } from "@trunkline/model";
import { loadHighs } from "../drs-optimum/optimum.ts";
import { host, hostsPerRack } from "./placement.ts";
import type { Estate } from "./placement.ts";

/** The background flows are about 1 % of the traffic, and would make the program too hard. */
const smallBps = 5e6;
const timeLimitS = 120;

export async function leastBetweenRacksBps({ racks, vms, talks }: Estate): Promise<number> {
  const large = talks.filter(({ forwardBps, reverseBps }) => forwardBps + reverseBps > smallBps);
  const each = Array.from({ length: racks }, (_, rack) => rack);
  const rows = [
    ...vms.map((_, vm) => `${each.map((rack) => `in${vm}_${rack}`).join(" + ")} = 1`),
    ...each.flatMap((rack) => [
      ...(["threads", "memoryMiB"] as const).map(
        (resource) =>
          `${vms.map((vm, at) => `${vm[resource]} in${at}_${rack}`).join(" + ")} <= ${hostsPerRack * host[resource]}`,
      ),
      ...large.map(({ from, to }, at) => `in${from}_${rack} - in${to}_${rack} - apart${at} <= 0`),
    ]),
  ];
  const program = [
    "Minimize",
    large.map(({ forwardBps, reverseBps }, at) => `${(forwardBps + reverseBps) / 1e6} apart${at}`).join(" + "),
    "Subject To",
    ...rows,
    "Binary",
    ...vms.flatMap((_, vm) => each.map((rack) => `in${vm}_${rack}`)),
    "End",
  ];
  const { Status: status, ObjectiveValue: megabits } = (await loadHighs()).solve(program.join("\n"), {
    time_limit: timeLimitS,
  });
  if (status === "Optimal") return megabits * 1e6;
  throw new TrunklineError("lab.failed", `HiGHS found no optimal solution (status "${status}")`, {
    hint: "Run it again.",
  });
}
