/** Tests map-server and tunnel routers together in a simulated network. */
import { drawFrom } from "@trunkline/packets";
import { describe, expect, test } from "vitest";
import { LISP_REGISTRATION_MS } from "../limits.ts";
import { outside, server, site1, site2, Sites } from "./sites.fixture.ts";

const vm = "10.0.1.51";
const seconds = 1000;

function started(lossPercent = 0, seed = 1): Sites {
  const sites = new Sites(drawFrom(seed), lossPercent);
  sites.pass(5 * seconds);
  return sites;
}

test("a registered machine is reachable from outside and from the other site", () => {
  const sites = started();
  sites.arrive(vm, site1);
  expect(sites.send(vm)).toBe(site1);
  expect(sites.routes.get(site2)?.get(vm)).toBe(site1);
  expect(sites.routes.get(site1)?.get(vm)).toBeUndefined();
});

test("after a migration the previous router has the new route, announces the address and solicits routers with a cached mapping", () => {
  const sites = started();
  sites.arrive(vm, site1);
  sites.send(vm);
  const before = sites.log.length;
  sites.arrive(vm, site2);
  expect(sites.routes.get(site1)?.get(vm)).toBe(site2);
  expect(sites.routes.get(site2)?.get(vm)).toBeUndefined();
  expect(sites.routes.get(outside)?.get(vm)).toBe(site2);
  expect(sites.log.slice(before)).toEqual([
    `${site2} map-register`,
    `${server} map-notify`,
    `${server} map-notify`,
    `${site1} map-notify-ack`,
    `${site1} announces ${vm}`,
    `${site1} map-request solicit`,
    `${outside} map-request`,
    `${server} map-request`,
    `${site2} map-reply`,
  ]);
});

test("routers probe an unregistered machine when there is a packet for it", () => {
  const sites = started();
  sites.places.set(vm, site2);
  expect(sites.send(vm)).toBe(site2);
  expect(sites.routes.get(site1)?.get(vm)).toBe(site2);
});

test("a machine that does not exist gets no route, and requests for it end", () => {
  const sites = started();
  expect(sites.send(vm)).toBeUndefined();
  sites.pass(20 * seconds);
  const requests = sites.log.length;
  sites.pass(20 * seconds);
  expect(sites.log.length).toBe(requests);
});

test("all routers delete a machine that has disappeared", () => {
  const sites = started();
  sites.arrive(vm, site1);
  sites.places.delete(vm);
  sites.pass(2 * LISP_REGISTRATION_MS);
  expect(sites.routes.get(site2)?.get(vm)).toBeUndefined();
  expect(sites.log).toContain(`${site1} map-register`);
});

describe("with messages lost", () => {
  test.each([1, 2, 3, 4, 5, 6, 7, 8])(
    "all routers have the right route after each of ten migrations (seed %i)",
    (seed) => {
      const sites = started(25, seed);
      for (let move = 0; move < 10; move++) {
        const [target, source] = move % 2 === 0 ? [site1, site2] : [site2, site1];
        sites.arrive(vm, target);
        sites.send(vm);
        // Registrations are repeated every minute, so lost messages are corrected.
        sites.pass(130 * seconds);
        expect([move, sites.routes.get(source)?.get(vm), sites.routes.get(target)?.get(vm)]).toEqual([
          move,
          target,
          undefined,
        ]);
      }
    },
  );
});
