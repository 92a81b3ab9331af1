/** Chooses one cluster of a vCenter, and tests that the login sees all of it. vCenter omits what a login may not see. */
import { TrunklineError } from "@trunkline/model";
import { createView, listedBy, nameOf, retrieve } from "./properties.ts";
import type { Session } from "./session.ts";
import { find, findAll, isTrue, referenceOf, textAt } from "./xml.ts";
import type { Reference } from "./xml.ts";

export interface Cluster {
  readonly reference: Reference;
  /** Its ID, if several clusters have the same name. */
  readonly name: string;
  /** The cluster's own resource pool, which has only inherited rights. */
  readonly pool: Reference | undefined;
}

export async function chooseCluster(
  session: Session,
  wanted: string | undefined,
  signal: AbortSignal,
): Promise<Cluster> {
  if (textAt(session.content, "about.apiType") !== "VirtualCenter")
    throw new TrunklineError(
      "manager.unrecognised",
      `${session.host} is a single ESXi host, which cannot migrate VMs`,
      {
        hint: "Add the vCenter that manages the host.",
      },
    );
  await requireRights(session, undefined, signal);
  const view = await createView(session, session.service("rootFolder"), ["ClusterComputeResource"], signal);
  const query = { paths: { ClusterComputeResource: ["name", "resourcePool"] }, objects: [listedBy(view, "view")] };
  const objects = await retrieve(session, query, signal);
  await session.call("DestroyView", view, {}, signal);
  const clusters = objects.map((object) => {
    const isUnique = objects.every((other) => other === object || nameOf(other) !== nameOf(object));
    const reference = { type: object.type, id: object.id };
    return {
      reference,
      name: isUnique ? nameOf(object) : object.id,
      label: nameOf(object),
      pool: referenceOf(object.values.get("resourcePool")),
    };
  });
  if (clusters.length === 0)
    throw new TrunklineError(
      "manager.rights",
      `the vCenter at ${session.host} has no cluster, or the login cannot see it`,
    );
  const [only, other] = clusters.filter(
    ({ reference, label }) => wanted === undefined || [reference.id, label].includes(wanted),
  );
  if (only !== undefined && other === undefined) return only;
  const names = clusters.map(({ name, label }) => (name === label ? name : `${name} (${label})`)).sort();
  const problem =
    only === undefined
      ? `has no cluster ${wanted}`
      : `has several clusters${wanted === undefined ? "" : ` named ${wanted}`}`;
  throw new TrunklineError("usage.invalid", `the vCenter at ${session.host} ${problem}`, {
    hint: `Choose one with --cluster: ${names.join(", ")}`,
  });
}

/** Distributed switches are outside the cluster, so the role must be on the root. */
export async function requireRights(
  session: Session,
  cluster: Cluster | undefined,
  signal: AbortSignal,
): Promise<void> {
  const objects = new Map<string, Reference | undefined>(
    cluster === undefined
      ? [["the root of the inventory", session.service("rootFolder")]]
      : [
          ["the root of the inventory", session.service("rootFolder")],
          [`the cluster ${cluster.name}`, cluster.reference],
          [`the VMs of ${cluster.name}`, cluster.pool],
        ],
  );
  const entity = [...objects.values()].flatMap((reference) => (reference === undefined ? [] : [{ reference }]));
  const fields = { entity, sessionId: session.key, privId: "System.Read" };
  const answers = await session.call("HasPrivilegeOnEntities", session.service("authorizationManager"), fields, signal);
  const granted = answers
    .filter((answer) => findAll(answer, "privAvailability").some((one) => isTrue(find(one, "isGranted"))))
    .map((answer) => textAt(answer, "entity"));
  const [hidden] =
    [...objects].find(([, reference]) => reference !== undefined && !granted.includes(reference.id)) ?? [];
  if (hidden === undefined) return;
  throw new TrunklineError(
    "manager.rights",
    `the login may not read ${hidden}, so vCenter would hide hosts, VMs or networks`,
    {
      hint: 'In vCenter, give the user the role Read-only on the vCenter object itself, with "Propagate to children".',
    },
  );
}
