/** Programs and TCP sockets of a host, which show what it provides to other machines. */

export interface HostProcess {
  readonly name: string;
  /** Beginning of the command line; absent: not read, or the process has ended. */
  readonly words?: readonly string[];
}

export interface TcpSocket {
  /** `closing`: the host has ended the connection within the last minute. */
  readonly state: "listening" | "connected" | "closing";
  /** null: all addresses. */
  readonly address: string | null;
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
}

export interface HostSockets {
  readonly sockets: readonly TcpSocket[];
  /** Programs by the ports that they listen on. Without root, only those of the login's own user are known. */
  readonly programs: ReadonlyMap<number, readonly string[]>;
  /** The kernel chooses the local port of an outgoing connection from this range. */
  readonly clientPorts: readonly [first: number, last: number];
  /** The port through which the controller has logged in. */
  readonly sshPort: number | undefined;
}
