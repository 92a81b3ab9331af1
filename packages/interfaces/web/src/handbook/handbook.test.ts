import { join } from "node:path";
import { expect, it } from "vitest";
import { screens } from "../app/screens.ts";
import { handbookOf, pageOf } from "./handbook.ts";

const handbook = handbookOf(join(import.meta.dirname, "../../../../../docs"));

it("each screen has a help page, and all links between pages lead to existing headings", () => {
  for (const { title, help } of screens) expect([title, handbook.has(`${help}.html`)]).toEqual([title, true]);
  const dead = [...handbook].flatMap(([name, html]) =>
    [...html.matchAll(/<a href="([^":]*)"/g)].flatMap(([, href = ""]) => {
      const [file = "", anchor] = href.split("#");
      if (href === "/" || href === "./") return [];
      const target = handbook.get(file === "" ? name : file);
      const isThere = target !== undefined && (anchor === undefined || target.includes(`id="${anchor}"`));
      return isThere ? [] : [`${name}: ${href}`];
    }),
  );
  expect(dead).toEqual([]);
});

it("the address of a merged page shows the page that has its content", () => {
  expect(handbook.get("failover.html")).toContain("<title>Set up failover");
});

it("pages contain only drawings that are part of the build", () => {
  const shown = [...handbook.values()].flatMap((html) =>
    [...html.matchAll(/<img src="([^"]*)"/g)].map(([, src]) => src),
  );
  expect(shown.length).toBeGreaterThan(0);
  expect(shown.filter((src) => !/^pictures\/[a-z-]+\.svg$/.test(src ?? ""))).toEqual([]);
});

it("links to other files become text, and HTML is escaped", () => {
  const html = pageOf(
    "# A <b>\n\n[one](../b/x.md#y), [two](../ops/z.yaml) <script>alert(1)</script>",
    "a/page.md",
    new Set(["b/x.md"]),
  );
  expect(html).toContain('<a href="x.html#y">one</a>, two');
  expect(html).toContain("<title>A &lt;b&gt; · Trunkline</title>");
  expect(html).not.toContain("<script>");
});
