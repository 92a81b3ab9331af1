/** Runs the scripts of the rpm package in the Lua versions of RHEL 8 (5.3) and 9 (5.4). */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const spec = readFileSync(join(import.meta.dirname, "trunkline.spec"), "utf8");
/** Replaces the steps, which would change this machine. */
const steps = ["add_account", "set_owners", "restart_service", "remove_service"]
  .map((name) => `${name}() { echo ${name}; }`)
  .join("\n");

/** @param versions a Lua value for the number of installed versions. */
function run(lua: string, section: string, versions: string): string {
  const script = spec.split(`%${section} -p <lua>\n`)[1]?.split("\n%")[0] ?? "";
  const input = `arg = { "", ${versions} }\n${script.replace("# @STEPS@", steps)}`;
  return execFileSync(lua, ["-"], { input, encoding: "utf8" });
}

// rpm passes a floating-point number before 4.17, and later an integer or a string.
it.for(["lua5.3", "lua5.4"].flatMap((lua) => ["N.0", "N", '"N"'].map((form) => [lua, form] as const)))(
  "%s distinguishes installation, upgrade and removal by an argument such as %s",
  ([lua, form], { skip }) => {
    skip(spawnSync(lua, ["-v"]).status !== 0, `${lua} is not installed`);
    const printed = (section: string, versions: string): string => run(lua, section, form.replace("N", versions));
    expect([printed("preun", "0"), printed("preun", "1")]).toEqual(["remove_service\n", ""]);
    expect(printed("post", "1")).toContain("systemctl enable --now");
    expect(printed("post", "2")).toBe("add_account\nset_owners\nrestart_service\n");
  },
);
