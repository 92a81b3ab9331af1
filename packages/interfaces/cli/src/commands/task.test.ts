import { expect, it } from "vitest";
import { runWithController } from "../access/fake-controller.fixture.ts";

/** Answers with three pages of one task each. */
async function listed(...options: readonly string[]): Promise<string> {
  let pages = 0;
  const { output } = await runWithController(["task", "list", "--json", ...options], (request) => {
    if (request !== "GET /api/v1/tasks") return {};
    pages += 1;
    return { items: [{ id: `task-${pages}` }], nextCursor: pages < 3 ? `page-${pages}` : null };
  });
  return output;
}

it("`task list --since` reads all pages", async () => {
  expect(JSON.parse(await listed("--since", "7d"))).toMatchObject({ tasks: { length: 3 }, isCut: false });
});

it("`task list` says that it leaves out older tasks", async () => {
  expect(await listed()).toMatch(/"isCut": ?true/);
});
