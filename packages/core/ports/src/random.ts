/** Source of random numbers and UUIDs. The simulator uses a fixed seed. */

export interface Random {
  uuid(): string;
  next(): number;
}
