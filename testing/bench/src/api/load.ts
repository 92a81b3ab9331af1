export const fullLoad = {
  hosts: 1_000,
  vms: 20_000,
  pageItems: 100,
  pages: 1_000,
  walks: 10,
  clients: 500,
  events: 1_200,
  /** Results in 10,000 deliveries per second, the load of about ten concurrent migrations and all VM changes. */
  eventsPerS: 20,
  /** On average, a client drops its connection after this number of events. */
  cutOneIn: 200,
};
export const quickLoad = { ...fullLoad, pages: 200, walks: 3, events: 200, cutOneIn: 60 };

export type Load = typeof fullLoad;
