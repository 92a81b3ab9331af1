/**
 * An invariant is broken. The operation is aborted and the VM stays where it is. Callers must not ignore this error.
 */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** Active in production, too: an operation must not continue with a wrong assumption about where a VM runs. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}
