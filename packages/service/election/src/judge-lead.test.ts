import { expect, it } from "vitest";
import { judgeLead } from "./judge-lead.ts";

const hosts = 6;

it("a controller gives up leadership only if another one reaches clearly more hosts", () => {
  expect(judgeLead({ up: 0, hosts }, [{ up: 6, hosts }])).toEqual({
    mayLead: false,
    why: "6 of 6 hosts do not answer this controller, and another controller reaches 6 hosts",
  });
  expect(
    judgeLead({ up: 3, hosts }, [
      { up: 0, hosts },
      { up: 5, hosts },
    ]).mayLead,
  ).toBe(false);
  expect(judgeLead({ up: 3, hosts }, [{ up: 4, hosts }]).mayLead).toBe(true);
  expect(judgeLead({ up: 5, hosts }, [{ up: 6, hosts }])).toEqual({ mayLead: true, why: null });
});

it("a controller that reaches no host stays the leader, with the reason, if no other one reaches more", () => {
  for (const others of [[], [{ up: 0, hosts }]])
    expect(judgeLead({ up: 0, hosts }, others)).toEqual({
      mayLead: true,
      why: "6 of 6 hosts do not answer this controller, but no other controller reaches clearly more hosts, so this controller stays the leader",
    });
  expect(judgeLead({ up: 0, hosts: 1 }, [{ up: 1, hosts: 1 }]).mayLead).toBe(true);
});
