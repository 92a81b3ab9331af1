/** `payload` is a view of the input. It excludes padding if the header contains a length. */
export interface Carried<Header> {
  readonly header: Header;
  readonly payload: Uint8Array;
}
