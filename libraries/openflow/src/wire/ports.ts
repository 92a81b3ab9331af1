/**
 * Port numbers have 16 bits in the Open vSwitch database, and 32 bits in OpenFlow since version 1.1 (section 7.2.1).
 */

export const wirePort = {
  normal: 0xffff_fffa,
  controller: 0xffff_fffd,
  local: 0xffff_fffe,
  none: 0xffff_ffff,
} as const;

export const LOCAL_PORT_NUMBER = 65_534;

export function wirePortOf(port: number): number {
  return port === LOCAL_PORT_NUMBER ? wirePort.local : port;
}
