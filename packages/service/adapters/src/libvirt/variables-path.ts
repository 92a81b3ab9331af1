import type { DomainDescription } from "@trunkline/libvirt";

/** libvirt's default for system VMs (qemu_conf.c, nvramDir). */
const variablesFolder = "/var/lib/libvirt/qemu/nvram";

/**
 * Returns the file with the UEFI variables of a VM. With `<os firmware='efi'>`, libvirt 9.0 chooses this file at each
 * start, and names it only in the running definition.
 */
export function variablesPathOf({ name, nvram, firmware, loader }: DomainDescription): string | undefined {
  const isChosenAtStart = firmware === "efi" && loader?.isStateless !== true && loader?.type !== "rom";
  return nvram ?? (isChosenAtStart ? `${variablesFolder}/${name}_VARS.fd` : undefined);
}
