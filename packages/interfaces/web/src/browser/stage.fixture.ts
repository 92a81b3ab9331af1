/** Browser and simulated service that the tests of one file share. */
import type { Browser } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { assert } from "@trunkline/model";
import { logIn, openPage, settled, startBrowser } from "./browser.fixture.ts";
import type { OpenPage, PageSpec } from "./browser.fixture.ts";
import { startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

export interface Stage {
  readonly browser: Browser;
  readonly service: ServiceFixture;
  /** Opens a new page as the first admin and waits until it is loaded. */
  readonly openAsAdmin: (path: string, spec?: PageSpec) => Promise<OpenPage>;
}

/** Call at the top of a test file. Starts browser and service before the first test and ends them after the last. */
export function setStage(): Stage {
  let both: readonly [Browser, ServiceFixture] | undefined;
  beforeAll(async () => {
    both = await Promise.all([startBrowser(), startService()]);
  });
  afterAll(async () => {
    await both?.[0].close();
    await both?.[1][Symbol.asyncDispose]();
  });
  const started = (): readonly [Browser, ServiceFixture] => {
    assert(both !== undefined, "the stage is there while tests run");
    return both;
  };
  return {
    get browser() {
      return started()[0];
    },
    get service() {
      return started()[1];
    },
    openAsAdmin: async (path, spec) => {
      const [browser, service] = started();
      const open = await openPage(browser, service, spec);
      await logIn(open.page, service.adminToken, path);
      await settled(open.page);
      return open;
    },
  };
}
