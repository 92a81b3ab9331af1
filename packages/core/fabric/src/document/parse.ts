/**
 * Reads a fabric document in three stages: syntax, schema and references. Reports all problems of the first stage that
 * fails, because later stages would only repeat them.
 */
import type { Fabric } from "../fabric.ts";
import { buildFabric } from "./build.ts";
import { checkAggregation } from "./check/aggregation.ts";
import { checkDevices } from "./check/devices.ts";
import { checkGateways } from "./check/gateways.ts";
import { checkLinks } from "./check/links.ts";
import { openScope } from "./check/scope.ts";
import { checkSegments } from "./check/segments.ts";
import { checkTraffic } from "./check/traffic.ts";
import { explain } from "./explain.ts";
import { writtenSchema } from "./fit-to-schema.ts";
import { openLedger, refusal } from "./problem.ts";
import { vlanResolver } from "./resolve-vlans.ts";
import { documentSchema } from "./schema.ts";
import { readSource } from "./source.ts";

/**
 * @param text YAML or JSON.
 * @param file name of the document in errors.
 * @throws fabric.invalid with all problems of the first failed stage, in its message and in `details.problems`.
 */
export function parseFabricDocument(text: string, file: string): Fabric {
  const { data, placeOf } = readSource(text, file, writtenSchema(documentSchema));
  const ledger = openLedger();
  if (data === null) {
    ledger.reportProblem(
      [],
      "the document is empty",
      "Describe at least one device. To describe an empty fabric, write {}.",
    );
    throw refusal(file, "shape", ledger, placeOf);
  }
  const shaped = documentSchema.safeParse(data);
  if (!shaped.success) {
    for (const problem of explain(shaped.error.issues, data)) ledger.add(problem);
    throw refusal(file, "shape", ledger, placeOf);
  }
  const document = shaped.data;
  const resolver = vlanResolver(document);
  const scope = openScope(document, resolver, ledger.reportProblem);
  checkSegments(scope);
  checkDevices(scope);
  checkAggregation(scope);
  checkLinks(scope);
  checkGateways(scope);
  checkTraffic(scope);
  if (ledger.total() > 0) throw refusal(file, "references", ledger, placeOf);
  return buildFabric(document, resolver);
}
