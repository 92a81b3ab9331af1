/**
 * Keeps the marks of controllers as ephemeral secrets without a value. They are the only objects of libvirt that hold
 * a text, need no shell, and change nothing on the host. `virsh secret-list` shows them.
 */
import { hash } from "node:crypto";
import { z } from "zod";
import { buildXml, element, find, parseXml, remoteErrorCode, textOf, withText } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { markKeyOf } from "@trunkline/model";
import type { ControllerMark } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

/** The list of secrets has their volumes, so the secrets of others need not be read. No such volume exists. */
const volumePrefix = "/trunkline-controller/";
/** `VIR_SECRET_USAGE_TYPE_VOLUME`. */
const volumeUsage = 1;

const shortText = z.string().max(255);
const markSchema = z.object({
  store: shortText,
  machine: shortText,
  startedAt: shortText,
  // A role of a newer version must keep this controller away.
  role: z.enum(["claims", "leads", "waits", "stopped"]).catch("leads"),
  counter: z.number(),
  ledMs: z.number(),
});

export async function renewMark(
  connection: Connection,
  mark: ControllerMark,
  signal: AbortSignal,
): Promise<readonly ControllerMark[]> {
  const own = secretOf(mark);
  const xml = element("secret", { ephemeral: "yes", private: "yes" }, [
    withText(element("uuid"), own.uuid),
    withText(element("description"), JSON.stringify(mark)),
    element("usage", { type: "volume" }, [withText(element("volume"), own.usage)]),
  ]);
  await connection.call("secretDefineXml", { xml: buildXml(xml), flags: 0 }, { signal });
  const { secrets } = await connection.call("connectListAllSecrets", { needResults: 1, flags: 0 }, { signal });
  const others = secrets.filter(({ usage }) => usage.startsWith(volumePrefix) && usage !== own.usage);
  const read = others.map(async (secret) => {
    const answer = await connection.call("secretGetXmlDesc", { secret, flags: 0 }, { signal }).catch(unlessRemoved);
    return answer === undefined ? [] : marksIn(answer.xml);
  });
  return (await Promise.all(read)).flat();
}

export async function removeMark(connection: Connection, mark: ControllerMark, signal: AbortSignal): Promise<void> {
  await connection.call("secretUndefine", { secret: secretOf(mark) }, { signal }).catch(unlessRemoved);
}

function secretOf(mark: ControllerMark) {
  const uuid = hash("sha256", markKeyOf(mark)).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");
  return { uuid, usageType: volumeUsage, usage: `${volumePrefix}${uuid}` };
}

function unlessRemoved(error: unknown): undefined {
  if (remoteCodeOf(error) !== remoteErrorCode.noSecret) throw error;
}

/** A description that no controller has written is no mark. */
function marksIn(xml: string): readonly ControllerMark[] {
  const description = find(parseXml(xml), "description");
  try {
    return [markSchema.parse(JSON.parse(textOf(description) ?? ""))];
  } catch {
    return [];
  }
}
