/** SNMP objects of a simulated rack switch: ports, two VLANs, MAC table and counters. */

export interface SwitchObject {
  /** Encoded object ID without tag and length. */
  readonly oid: Buffer;
  readonly value: Buffer;
}

const [integer, octets, oidTag, gauge, counter] = [0x02, 0x04, 0x06, 0x42, 0x46];

const number = (tag: number, value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  const first = bytes.findIndex((byte) => byte !== 0);
  const short = bytes.subarray(first < 0 ? 7 : first);
  // A leading zero byte keeps the number positive.
  const content = (short[0] ?? 0) >= 0x80 ? Buffer.concat([Buffer.from([0]), short]) : short;
  return Buffer.concat([Buffer.from([tag, content.length]), content]);
};
const text = (value: string | Buffer): Buffer => {
  const content = Buffer.from(value);
  return Buffer.concat([Buffer.from([octets, content.length]), content]);
};

function encodeOid(oid: string): Buffer {
  const [first = 0, second = 0, ...rest] = oid.split(".").map(Number);
  const bytes = [first * 40 + second];
  for (const part of rest) {
    const groups = [part & 0x7f];
    for (let left = Math.floor(part / 128); left > 0; left = Math.floor(left / 128))
      groups.unshift((left & 0x7f) | 0x80);
    bytes.push(...groups);
  }
  return Buffer.from(bytes);
}

const ifEntry = "1.3.6.1.2.1.2.2.1";
const ifXEntry = "1.3.6.1.2.1.31.1.1.1";
const bridge = "1.3.6.1.2.1.17";
const [users, servers] = [10, 20];

export function switchObjects(ports: number, macs: number): readonly SwitchObject[] {
  const objects: SwitchObject[] = [];
  const add = (oid: string, value: Buffer): void => {
    objects.push({ oid: encodeOid(oid), value });
  };
  const sysObjectId = encodeOid("1.3.6.1.4.1.30065.1");
  add("1.3.6.1.2.1.1.2.0", Buffer.concat([Buffer.from([oidTag, sysObjectId.length]), sysObjectId]));
  add("1.3.6.1.2.1.1.5.0", text("leaf"));
  for (let port = 1; port <= ports; port += 1) {
    add(`${ifEntry}.2.${port}`, text(`Ethernet${port}`));
    add(`${ifEntry}.3.${port}`, number(integer, 6));
    add(`${ifEntry}.4.${port}`, number(integer, 9_214));
    add(`${ifEntry}.5.${port}`, number(gauge, 4_294_967_295));
    add(`${ifEntry}.7.${port}`, number(integer, 1));
    add(`${ifEntry}.8.${port}`, number(integer, 1));
    add(`${ifXEntry}.1.${port}`, text(`Ethernet${port}`));
    for (const column of [6, 7, 8, 9, 10, 11, 12, 13])
      add(`${ifXEntry}.${column}.${port}`, number(counter, 1e12 + port));
    add(`${ifXEntry}.15.${port}`, number(gauge, 10_000));
    add(`${bridge}.1.4.1.2.${port}`, number(integer, port));
    add(`${bridge}.2.15.1.3.${port}`, number(integer, 5));
    add(`${bridge}.7.1.4.5.1.1.${port}`, number(gauge, users));
  }
  const all = Buffer.alloc(Math.ceil(ports / 8), 0xff);
  for (const vlan of [users, servers]) {
    add(`${bridge}.7.1.4.2.1.3.0.${vlan}`, number(gauge, vlan));
    add(`${bridge}.7.1.4.2.1.4.0.${vlan}`, text(all));
    add(`${bridge}.7.1.4.2.1.5.0.${vlan}`, text(vlan === users ? all : Buffer.alloc(all.length)));
    add(`${bridge}.7.1.4.3.1.1.${vlan}`, text(`net-${vlan}`));
  }
  for (let mac = 0; mac < macs; mac += 1) {
    const index = `${mac % 2 === 0 ? users : servers}.82.84.0.${mac >>> 16}.${(mac >>> 8) & 0xff}.${mac & 0xff}`;
    add(`${bridge}.7.1.2.2.1.2.${index}`, number(integer, (mac % ports) + 1));
    add(`${bridge}.7.1.2.2.1.3.${index}`, number(integer, 3));
  }
  return objects.sort((left, right) => Buffer.compare(left.oid, right.oid));
}
