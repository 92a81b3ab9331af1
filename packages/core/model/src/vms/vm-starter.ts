/** A service or setting of a host that starts or resumes VMs at the host's boot, whatever their autostart flag says. */
export interface VmStarter {
  readonly name: "libvirt-guests" | "auto_shutdown_restore";
  /** One sentence that says how to turn the starter off on its host. */
  readonly fix: string;
  /** No init system starts the service at boot, but somebody has run its script. Absent: no. */
  readonly isByHand?: boolean;
}
