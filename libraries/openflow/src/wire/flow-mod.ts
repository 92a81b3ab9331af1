/** FLOW_MOD (section 7.3.4.1) and PACKET_OUT (section 7.3.7). */
import type { CookieFilter, Flow, FlowAction } from "../flows/flow.ts";
import { encodeMatch, uint16, encodeVlan, padded, uint32 } from "./match.ts";
import { wirePort, wirePortOf } from "./ports.ts";

/** `enum ofp_action_type`. */
const actionType = { output: 0, pushVlan: 17, popVlan: 18, setQueue: 21, setField: 25 } as const;
/** OFPIT_APPLY_ACTIONS. */
const applyActions = 4;
const instructionHeaderBytes = 8;
/** Tag type of IEEE 802.1Q. The VLAN of the new tag is set by the next action. */
const dot1q = 0x8100;

/**
 * Actions (section 7.2.5) and the instruction that applies them (section 7.2.4). A flow without instructions drops its
 * frames (section 5.4).
 */
function encodeInstructions(actions: readonly FlowAction[]): Buffer {
  const list = encodeActions(actions);
  if (list.length === 0) return list;
  return Buffer.concat([uint16(applyActions), uint16(instructionHeaderBytes + list.length), Buffer.alloc(4), list]);
}

function encodeActions(actions: readonly FlowAction[]): Buffer {
  return Buffer.concat(actions.flatMap(encodeAction));
}

function encodeAction(action: FlowAction): readonly Buffer[] {
  switch (action.kind) {
    case "output":
      return [output(wirePortOf(action.port))];
    case "normal":
      return [output(wirePort.normal)];
    case "set-queue":
      return [encoded(actionType.setQueue, uint32(action.queue))];
    case "pop-vlan":
      return [encoded(actionType.popVlan, Buffer.alloc(4))];
    case "push-vlan":
      return [
        encoded(actionType.pushVlan, Buffer.concat([uint16(dot1q), Buffer.alloc(2)])),
        encoded(actionType.setField, encodeVlan(action.vlan)),
      ];
    case "drop":
      return [];
    default:
      return action satisfies never;
  }
}

function output(port: number): Buffer {
  return encoded(actionType.output, Buffer.concat([uint32(port), Buffer.alloc(8)]));
}

/** Actions are padded to a multiple of 8 bytes. Unlike in a match, the length includes the padding. */
function encoded(type: number, body: Buffer): Buffer {
  const action = padded(Buffer.concat([uint16(type), uint16(0), body]));
  action.writeUInt16BE(action.length, 2);
  return action;
}

/** `enum ofp_flow_mod_command`. */
const command = { add: 0, delete: 3 } as const;
const allTables = 0xff;
const noBuffer = 0xffff_ffff;
const anyGroup = 0xffff_ffff;
export const allCookieBits = 0xffff_ffff_ffff_ffffn;
const flowModBytes = 40;
const packetOutBytes = 16;

export function encodeAddition(flow: Flow): Buffer {
  const head = Buffer.alloc(flowModBytes);
  head.writeBigUInt64BE(flow.cookie, 0);
  head.writeUInt8(flow.table ?? 0, 16);
  head.writeUInt8(command.add, 17);
  head.writeUInt16BE(flow.idleTimeoutS ?? 0, 18);
  head.writeUInt16BE(flow.hardTimeoutS ?? 0, 20);
  head.writeUInt16BE(flow.priority, 22);
  writeWildcards(head);
  return Buffer.concat([head, encodeMatch(flow.match), encodeInstructions(flow.actions)]);
}

export function encodeDeletion(filter: CookieFilter): Buffer {
  const head = Buffer.alloc(flowModBytes);
  head.writeBigUInt64BE(filter.cookie, 0);
  head.writeBigUInt64BE(filter.cookieMask ?? allCookieBits, 8);
  head.writeUInt8(allTables, 16);
  head.writeUInt8(command.delete, 17);
  writeWildcards(head);
  return Buffer.concat([head, encodeMatch({})]);
}

export function encodePacketOut(frame: Uint8Array, port: number): Buffer {
  const actions = encodeActions([{ kind: "output", port }]);
  const head = Buffer.alloc(packetOutBytes);
  head.writeUInt32BE(noBuffer, 0);
  head.writeUInt32BE(wirePort.controller, 4);
  head.set(uint16(actions.length), 8);
  return Buffer.concat([head, actions, frame]);
}

/** Selects no buffered frame and no output port or group. Bytes 36 to 39 are flags (none) and padding. */
function writeWildcards(head: Buffer): void {
  head.writeUInt32BE(noBuffer, 24);
  head.writeUInt32BE(wirePort.none, 28);
  head.writeUInt32BE(anyGroup, 32);
}
