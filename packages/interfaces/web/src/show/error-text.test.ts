import { TrunklineError } from "@trunkline/model";
import { expect, test } from "vitest";
import { errorText, hintText } from "./error-text.ts";

test("an invalid field has the label of its form", () => {
  const fields = ["body.webhook.url: must be a URL", "body.others.0.maxRate: is too low"];
  const error = new TrunklineError("request.invalid", "invalid request", { details: { fields } });
  expect(errorText(error, { url: "Webhook address" })).toBe("Webhook address: must be a URL. Max rate: is too low");
  expect(hintText(error)).toBe("");
});

test("a lost connection is no wrong value", () => {
  expect(errorText(new TrunklineError("service.unreachable", "fetch failed"))).toBe(
    "Cannot reach the Trunkline server",
  );
});

test("a hint names no option of the command line", () => {
  const error = new TrunklineError("usage.invalid", "", { hint: "Check the passphrase in --v3-auth-file." });
  expect(hintText(error)).toBe("Check the authentication passphrase.");
});
