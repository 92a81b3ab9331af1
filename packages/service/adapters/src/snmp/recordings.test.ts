/** Compares the readings of recorded real switches with the expected results. */
import { describe, expect, it } from "vitest";
import { recordedSwitch, wholeReading } from "./recorded.fixture.ts";
import { expectedOf, recordingOf, recordings, whySkipped } from "./recordings.fixture.ts";

const hasRecordings = recordings.length > 0;

describe.skipIf(!hasRecordings)(`recorded switches${hasRecordings ? "" : `, skipped: ${whySkipped}`}`, () => {
  it.each([...recordings])("%s", async (name) => {
    const recorded = recordedSwitch(recordingOf(name));
    const reading = await wholeReading(recorded, recorded.sysObjectId);
    expect(JSON.parse(JSON.stringify(reading))).toEqual(expectedOf(name));
  });
});
