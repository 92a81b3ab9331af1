import { expect, test } from "vitest";
import { joinedLinesOf, unquotedCommandsOf } from "./printed-commands.ts";
import { isTypeScript, readFiles } from "./repository.ts";

const found = (text: string) =>
  unquotedCommandsOf({ path: "packages/interfaces/web/src/page.tsx", text: text.replaceAll("#{", "${") });

test.each([
  "f(`virsh edit #{name}`);",
  "f(`Place the VM with: trunkline vm place #{vm.name}`);",
  "f(`on #{host}: ip link set dev '#{port}' up`);",
  "f(`on #{host}: sudo qemu-img info --image=#{path}`);",
  'f("trunkline vm start " + name);',
  'f(["trunkline vm start", shellWord(name)].join(" "));',
])("refused: %s", (text) => {
  expect(found(text)).toHaveLength(1);
});

test.each([
  "f(commandLine`virsh edit #{name}`);",
  "f(`on #{host}: #{commandLine`trunkline migrate #{name} --to #{target}`}`);",
  "f(`List them with: trunkline vm list. There is no VM #{name}`);",
  "f(`the bridge #{name} is missing; ssh ended with status #{status}`);",
  'f("trunkline vm list", name);',
])("allowed: %s", (text) => {
  expect(found(text)).toEqual([]);
});

test("all printed commands of the repository quote their insertions", () => {
  expect(readFiles(isTypeScript).flatMap(unquotedCommandsOf)).toEqual([]);
});

test("the command line does not join the lines that it prints", () => {
  const path = "packages/interfaces/cli/src/commands/vms/vm.ts";
  expect(joinedLinesOf({ path, text: String.raw`printText(lines.join("\n"));` })).toHaveLength(1);
  expect(joinedLinesOf({ path, text: 'printText([names.join(", "), more]);' })).toEqual([]);
  expect(readFiles(isTypeScript).flatMap(joinedLinesOf)).toEqual([]);
});
