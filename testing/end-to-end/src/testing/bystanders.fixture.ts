/** Creates the bystanders of a generated VM, and reads their data. */
import type { Lab } from "@trunkline/lab";
import { fileDisk } from "./create-vm.fixture.ts";
import { folders, otherNames, targetImages } from "./generated-vms.fixture.ts";
import type { GeneratedVm, Operation } from "./generated-vms.fixture.ts";
import { runOn } from "./machines.fixture.ts";

interface Scripts {
  readonly host: string;
  readonly create: string;
  /** Prints checksums. */
  readonly read: string;
}

/** No storage pool lists the files in these folders. */
const outside = { shared: "/srv/vms/outside", local: "/var/lib/libvirt/images/outside" } as const;

/** @returns a function that reads the data of the bystanders, and fails if a file is missing. */
export async function createBystanders(
  lab: Lab,
  vm: GeneratedVm,
  operation: Operation,
): Promise<() => Promise<string>> {
  const scripts = targetImageOf(vm) ?? bystanderOf(vm, operation);
  if (scripts === undefined) return async () => "";
  const shell = async (script: string): Promise<string> => await runOn(lab, scripts.host, "sh", "-ec", script);
  await shell(`mkdir -p ${outside.shared} ${outside.local}; ${scripts.create}`);
  return async () => await shell(scripts.read);
}

const define = ({ name }: GeneratedVm, devices: string, os = ""): string =>
  `echo '<domain type="qemu"><name>beside-${name}</name><memory unit="MiB">64</memory><features><acpi/></features>
    <os><type arch="x86_64" machine="q35">hvm</type>${os}</os><devices>${devices}</devices></domain>' | virsh define /dev/stdin`;

function cloneAbove(vm: GeneratedVm, base: string): Omit<Scripts, "host"> {
  const overlay = `${outside.local}/${vm.name}-overlay`;
  const format = vm.image === "raw" || vm.image === "luks" ? "raw" : "qcow2";
  return {
    create: `qemu-img create -f qcow2 -u -F ${format} -b ${base} ${overlay} 8M; ${define(vm, fileDisk("vda", overlay))}`,
    read: `qemu-img convert -U -O raw ${overlay} ${overlay}.raw; sha256sum ${overlay}.raw; rm ${overlay}.raw`,
  };
}

function bystanderOf(vm: GeneratedVm, operation: Operation): Scripts | undefined {
  const { name, sharing, bystander } = vm;
  const [disk, link] = [`${folders[sharing]}/${name}-disk`, `${outside[sharing]}/${name}-link`];
  const host = sharing === "shared" ? "kvm2" : "kvm1";
  const randomFiles = (...paths: readonly string[]) => ({
    create: `head -c 64k /dev/urandom | tee ${paths.join(" ")} >/dev/null`,
    read: `sha256sum ${paths.join(" ")}`,
  });
  switch (bystander) {
    case undefined:
      return undefined;
    case "clone":
      return { host, ...cloneAbove(vm, disk) };
    case "symbolic link":
    case "hard link": {
      const { create, read } = cloneAbove(vm, link);
      return { host, create: `ln ${bystander === "hard link" ? "" : "-s"} ${disk} ${link}; ${create}`, read };
    }
    case "foreign image": {
      if (vm.isRenamed === true) return { host: "kvm2", ...randomFiles(`${otherNames.local}/${name}-disk`) };
      if (operation !== "disk move") return { host: "kvm2", ...randomFiles(disk) };
      const folder = folders[vm.pool === "ceph-fast" ? "other-shared" : vm.pool];
      return {
        host: "kvm1",
        ...randomFiles(...["disk", "vda.raw", "vda.qcow2"].map((end) => `${folder}/${name}-${end}`)),
      };
    }
    case "foreign variables": {
      const path = `/var/lib/libvirt/qemu/nvram/${name}_VARS.fd`;
      const os = `<loader readonly="yes" type="pflash">/usr/share/OVMF/OVMF_CODE_4M.fd</loader><nvram>${path}</nvram>`;
      return {
        host: "kvm2",
        create: `cp /usr/share/OVMF/OVMF_VARS_4M.fd ${path}; ${define(vm, "", os)}`,
        read: `sha256sum ${path}`,
      };
    }
  }
}

function targetImageOf(vm: GeneratedVm): Scripts | undefined {
  const { name, targetImage } = vm;
  if (targetImage === undefined) return undefined;
  const [disk, base, other] = [
    `${folders.local}/${name}-disk`,
    `${folders.shared}/${name}-base`,
    `${outside.local}/${name}-other`,
  ];
  const bytes = `$(qemu-img info -U ${base} | grep '^virtual size' | grep -o '[0-9]* bytes' | tr -dc 0-9)`;
  const above = (backing: string): string => `qemu-img create -f qcow2 -F qcow2 -b ${backing} ${disk}`;
  const create = {
    fitting: above(base),
    "above a link to the base": `ln -s ${base} ${other}; ${above(other)}`,
    "without a base": `qemu-img create -f qcow2 ${disk} ${bytes}`,
    "above another base": `qemu-img create -f qcow2 ${other} ${bytes}; ${above(other)}`,
    raw: `truncate -s ${bytes} ${disk}`,
    larger: `${above(base)} 16M`,
    "with data": `${above(base)}; qemu-io -c 'write -P 9 4M 64k' ${disk}`,
    "with written zeros": `${above(base)}; qemu-io -c 'write -z 6M 64k' ${disk}`,
    "below a clone": `${above(base)}; ${cloneAbove(vm, disk).create}`,
    "linked by a VM": `${above(base)}; ln ${disk} ${other}; ${define(vm, fileDisk("vda", other))}`,
  }[targetImage];
  return { host: "kvm2", create, read: `sha256sum ${base} ${targetImages[targetImage] === false ? "" : disk}` };
}
