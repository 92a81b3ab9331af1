import { requestOf } from "@trunkline/api";
import type { InputOf, OperationId } from "@trunkline/api";
import { commandLine } from "@trunkline/model";

/**
 * Returns the curl command for an API operation. The token comes from the environment, as for the command line. @param
 * origin for example http://127.0.0.1:8440
 */
export function curlOf<Id extends OperationId>(id: Id, input: InputOf<Id>, origin = window.location.origin): string {
  const { method, path, body } = requestOf(id, input);
  const isLong = body !== undefined && body.length > argumentChars;
  const line = [
    `curl --fail-with-body -X ${method} -H "authorization: Bearer $TRUNKLINE_TOKEN"`,
    ...(body === undefined
      ? []
      : [`-H 'content-type: application/json' --data ${isLong ? "@-" : commandLine([body])}`]),
    commandLine([`${origin}${path}`]),
  ].join(" ");
  return isLong ? `${line} <<'END'\n${body}\nEND` : line;
}

/** Linux limits one argument to 131,072 bytes. */
const argumentChars = 100_000;
