/** Reads properties of vCenter's objects: once and in pages, or as a copy that follows their changes. */
import { TrunklineError } from "@trunkline/model";
import { managerLimits } from "../limits.ts";
import { SoapFault } from "./session.ts";
import type { Session } from "./session.ts";
import { find, findAll, isTrue, referenceOf, textAt } from "./xml.ts";
import type { Element, Fields, Reference } from "./xml.ts";

export interface VimObject extends Reference {
  /** By path. A property without a value is missing. */
  readonly values: Map<string, Element>;
}

export interface Query {
  /** Property paths by type. They are narrow, because a complete host has megabytes. */
  readonly paths: Readonly<Record<string, readonly string[]>>;
  readonly objects: readonly Fields[];
}

export const itself = (reference: Reference): Fields => ({ obj: { reference } });

/** Selects the objects that a property lists, such as `view` of a view. */
export const listedBy = (reference: Reference, path: string): Fields => ({
  obj: { reference },
  skip: true,
  selectSet: { $type: "TraversalSpec", type: reference.type, path, skip: false },
});

export async function createView(
  session: Session,
  container: Reference,
  types: readonly string[],
  signal: AbortSignal,
) {
  const fields = { container: { reference: container }, type: types, recursive: true };
  return await session.create("CreateContainerView", session.service("viewManager"), fields, signal);
}

const specOf = ({ paths, objects }: Query): Fields => ({
  propSet: Object.entries(paths).map(([type, pathSet]) => ({ type, pathSet })),
  objectSet: objects,
});

export const pageLimits = { timeoutMs: managerLimits.pageMs, answerBytes: managerLimits.pageBytes };

const tooManyPages = ({ host }: Session): TrunklineError =>
  new TrunklineError(
    "manager.failed",
    `vCenter at ${host} sent more than ${managerLimits.pages} pages for one question`,
  );

export async function retrieve(session: Session, query: Query, signal: AbortSignal): Promise<readonly VimObject[]> {
  const collector = session.service("propertyCollector");
  const found: VimObject[] = [];
  const fields = { specSet: specOf(query), options: { maxObjects: managerLimits.pageObjects * 10 } };
  let [page] = await session.call("RetrievePropertiesEx", collector, fields, signal, pageLimits);
  for (let pages = 0; pages < managerLimits.pages; pages += 1) {
    for (const content of findAll(page, "objects")) {
      const object = objectOf(session, content);
      for (const property of findAll(content, "propSet")) assign(object, property);
      found.push(object);
    }
    const token = textAt(page, "token");
    if (token === undefined || token === "") return found;
    [page] = await session.call("ContinueRetrievePropertiesEx", collector, { token }, signal, pageLimits);
  }
  throw tooManyPages(session);
}

/** A property that cannot be read is listed in `missingSet`, in an answer that looks successful. */
function objectOf(session: Session, content: Element): VimObject {
  const { type = "", id = "" } = referenceOf(find(content, "obj")) ?? {};
  for (const missing of findAll(content, "missingSet")) {
    const kind = find(missing, "fault.fault")?.type ?? "";
    if (kind === "NotAuthenticated" || (kind === "NoPermission" && type !== "Task"))
      throw new SoapFault(session.host, `to show ${textAt(missing, "path")} of ${id}`, kind, "");
  }
  return { type, id, values: new Map() };
}

function assign({ values }: VimObject, property: Element): void {
  const [name = "", value] = [textAt(property, "name"), find(property, "val")];
  if (value === undefined) values.delete(name);
  else values.set(name, value);
}

export class Mirror {
  readonly session: Session;
  readonly objects = new Map<string, VimObject>();
  readonly #collector: Reference;
  readonly #paths: Query["paths"];
  readonly #trim: (path: string, value: Element) => Element;
  #version: string | undefined;

  private constructor(
    session: Session,
    collector: Reference,
    { paths }: Query,
    trim: (path: string, value: Element) => Element,
  ) {
    this.session = session;
    this.#collector = collector;
    this.#paths = paths;
    this.#trim = trim;
  }

  /** A session can have only one mirror. @param trim removes the parts of a value that need not be kept. */
  static async create(
    session: Session,
    query: Query,
    trim: (path: string, value: Element) => Element,
    signal: AbortSignal,
  ) {
    const collector = session.service("propertyCollector");
    await session.create("CreateFilter", collector, { spec: specOf(query), partialUpdates: false }, signal);
    return new Mirror(session, collector, query, trim);
  }

  /** Fetches everything at first, and then only the changes. After an error the copy is incomplete. */
  async update(signal: AbortSignal): Promise<void> {
    const options = { maxWaitSeconds: 0, maxObjectUpdates: managerLimits.pageObjects };
    for (let pages = 0; pages < managerLimits.pages; pages += 1) {
      const fields = { version: this.#version, options };
      const [updates] = await this.session.call("WaitForUpdatesEx", this.#collector, fields, signal, pageLimits);
      if (updates === undefined) return;
      for (const filter of findAll(updates, "filterSet"))
        for (const update of findAll(filter, "objectSet")) this.#apply(update);
      this.#version = textAt(updates, "version");
      if (!isTrue(find(updates, "truncated"))) return;
    }
    throw tooManyPages(this.session);
  }

  #apply(update: Element): void {
    const empty = objectOf(this.session, update);
    const kind = textAt(update, "kind");
    if (kind === "leave") {
      this.objects.delete(empty.id);
      return;
    }
    const object = (kind === "modify" ? this.objects.get(empty.id) : undefined) ?? empty;
    this.objects.set(object.id, object);
    for (const change of findAll(update, "changeSet")) {
      const [path = "", value] = [textAt(change, "name"), find(change, "val")];
      // The filter asks for whole values. A change of a part is handled like a lost version: all is read again.
      const isPart = kind === "modify" && this.#paths[object.type]?.includes(path) === false;
      if (isPart) throw new SoapFault(this.session.host, `a whole value of ${path}`, "InvalidCollectorVersion", "");
      if (value === undefined) object.values.delete(path);
      // A copy frees the text of the answer, to which the parsed strings refer.
      else object.values.set(path, structuredClone(this.#trim(path, value)));
    }
  }
}

/** vCenter escapes `%`, `/` and `\` in the names of its objects. */
export const plainName = (name: string): string =>
  name.replaceAll(/%(25|2f|5c)/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

export const nameOf = ({ id, values }: VimObject): string => plainName(values.get("name")?.text ?? id);

/** Returns the items of a property that is a list. */
export const itemsOf = (object: VimObject | undefined, path: string): readonly Element[] =>
  object?.values.get(path)?.children ?? [];
