import { useParams } from "react-router";
import { vmId } from "@trunkline/model";
import type { VmId } from "@trunkline/model";

/** Returns the VM in the address: its UUID, or a name, which the API accepts as well. */
export function useVmParam(): VmId {
  const text = useParams()["id"] ?? "";
  return /^[0-9a-f]{8}-?(?:[0-9a-f]{4}-?){3}[0-9a-f]{12}$/i.test(text) ? vmId(text) : (text as VmId);
}
