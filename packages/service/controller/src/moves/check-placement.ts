/** Checks what operators have decided: rules, reservations and maintenance. It is the same for the VMs of managers. */
import type { CheckResult, HostName, MoveRequest, VmObservation } from "@trunkline/model";
import { HostReservations, RuleIndex, whyHeld } from "@trunkline/scheduler";
import type { Arrival } from "@trunkline/scheduler";
import { followersOf } from "./followers.ts";
import type { MoveContext } from "./judged-move.ts";

export interface PlaceQuestion {
  readonly vm: Pick<VmObservation, "id" | "name">;
  readonly target: HostName;
  readonly request?: MoveRequest | undefined;
  /** VMs that the same migration takes along. */
  readonly carried?: readonly Arrival[];
}

export const isAutomatic = ({ request }: Pick<PlaceQuestion, "request">): boolean =>
  request !== undefined && request.asked.origin !== "operator";

export function checkPlacement(
  context: Pick<MoveContext, "snapshot" | "alongside" | "planned">,
  question: PlaceQuestion,
): readonly CheckResult[] {
  const { snapshot, alongside } = context;
  const { vm, target, request, carried = [] } = question;
  const others = [...alongside.filter((move) => move.vm !== vm.id), ...carried];
  const followers = request === undefined ? [] : followersOf(context, request);
  const host = snapshot.hosts.find(({ name }) => name === target);
  return [
    ...new RuleIndex(snapshot, [...followers, ...others]).checks(vm, target, isAutomatic(question)),
    new HostReservations(snapshot, others).check(vm, target),
    host && whyHeld(host),
  ].filter((check) => check !== undefined);
}
