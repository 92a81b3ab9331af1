/** Records when the guest stopped on the source and resumed on the target, from libvirt events. */
import { connect, lifecycleDetail } from "@trunkline/libvirt";
import type { Connection, LibvirtEvent } from "@trunkline/libvirt";

export interface SwitchOver {
  /** Unix time when the event arrived. */
  readonly suspendedAtMs: number | undefined;
  readonly resumedAtMs: number | undefined;
  readonly unpausedAtMs: number | undefined;
}

export class SwitchOverWatch {
  readonly #connections: readonly Connection[];
  #suspendedAtMs: number | undefined;
  #resumedAtMs: number | undefined;
  #unpausedAtMs: number | undefined;

  static async open(uris: readonly string[], vm: string, signal: AbortSignal): Promise<SwitchOverWatch> {
    const connections: Connection[] = [];
    const watch = new SwitchOverWatch(connections);
    for (const uri of uris) {
      const connection = await connect(uri, { signal });
      connections.push(connection);
      connection.onEvent((event) => {
        watch.#onEvent(event, vm);
      });
      await connection.registerEvents(["lifecycle"], { signal });
    }
    return watch;
  }

  private constructor(connections: readonly Connection[]) {
    this.#connections = connections;
  }

  take(): SwitchOver {
    const [suspendedAtMs, resumedAtMs, unpausedAtMs] = [this.#suspendedAtMs, this.#resumedAtMs, this.#unpausedAtMs];
    this.#suspendedAtMs = undefined;
    this.#resumedAtMs = undefined;
    this.#unpausedAtMs = undefined;
    return { suspendedAtMs, resumedAtMs, unpausedAtMs };
  }

  async close(): Promise<void> {
    await Promise.all(
      this.#connections.map(async (connection) => {
        await connection.close();
      }),
    );
  }

  #onEvent(event: LibvirtEvent, vm: string): void {
    if (event.kind !== "lifecycle" || event.dom.name !== vm) return;
    if (event.event === "suspended" && event.detail === lifecycleDetail.suspended.migrated)
      this.#suspendedAtMs = nowSinceEpochMs();
    if (event.event === "resumed" && event.detail === lifecycleDetail.resumed.migrated)
      this.#resumedAtMs = nowSinceEpochMs();
    if (event.event === "resumed" && event.detail === lifecycleDetail.resumed.unpaused)
      this.#unpausedAtMs = nowSinceEpochMs();
  }
}

const nowSinceEpochMs = (): number => performance.timeOrigin + performance.now();
