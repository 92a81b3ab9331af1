/**
 * Redfish resources according to DMTF's schemas (DSP8010): one system in one chassis, with the minimum to find, read
 * and switch a host.
 */
export type ShownSystem = {
  readonly name: string;
  readonly uuid: string;
  readonly power: "on" | "off";
  readonly sessions: readonly { readonly id: string; readonly user: string }[];
  readonly allowedResets: readonly ResetType[];
};

export const resetTypes = ["On", "GracefulShutdown", "ForceOff", "PushPowerButton"] as const;
export type ResetType = (typeof resetTypes)[number];

export const paths = {
  root: "/redfish/v1",
  sessions: "/redfish/v1/SessionService/Sessions",
  reset: "/redfish/v1/Systems/1/Actions/ComputerSystem.Reset",
} as const;

export function resourcesOf({ name, uuid, power, sessions, allowedResets }: ShownSystem): ReadonlyMap<string, object> {
  const status = { State: power === "on" ? "Enabled" : "StandbyOffline", Health: "OK" };
  const powerState = power === "on" ? "On" : "Off";
  return new Map([
    resource("/redfish/v1", "ServiceRoot.v1_9_0.ServiceRoot", {
      Id: "RootService",
      Name: "Management controller of a lab host",
      RedfishVersion: "1.11.0",
      UUID: uuid,
      Systems: link("/redfish/v1/Systems"),
      Chassis: link("/redfish/v1/Chassis"),
      SessionService: link("/redfish/v1/SessionService"),
      Links: { Sessions: link(paths.sessions) },
    }),
    collection("/redfish/v1/Systems", "ComputerSystemCollection", ["/redfish/v1/Systems/1"]),
    resource("/redfish/v1/Systems/1", "ComputerSystem.v1_13_0.ComputerSystem", {
      Id: "1",
      Name: name,
      HostName: name,
      SystemType: "Physical",
      UUID: uuid,
      PowerState: powerState,
      Status: status,
      Links: { Chassis: [link("/redfish/v1/Chassis/1")] },
      Actions: {
        "#ComputerSystem.Reset": { target: paths.reset, "ResetType@Redfish.AllowableValues": allowedResets },
      },
    }),
    collection("/redfish/v1/Chassis", "ChassisCollection", ["/redfish/v1/Chassis/1"]),
    resource("/redfish/v1/Chassis/1", "Chassis.v1_14_0.Chassis", {
      Id: "1",
      Name: `Chassis of ${name}`,
      ChassisType: "RackMount",
      PowerState: powerState,
      Status: status,
      Links: { ComputerSystems: [link("/redfish/v1/Systems/1")] },
    }),
    resource("/redfish/v1/SessionService", "SessionService.v1_1_8.SessionService", {
      Id: "SessionService",
      Name: "Session service",
      ServiceEnabled: true,
      Sessions: link(paths.sessions),
    }),
    collection(
      paths.sessions,
      "SessionCollection",
      sessions.map(({ id }) => `${paths.sessions}/${id}`),
    ),
    ...sessions.map(({ id, user }) => sessionResource(id, user)),
  ]);
}

export const sessionResource = (id: string, user: string): readonly [string, object] =>
  resource(`${paths.sessions}/${id}`, "Session.v1_3_0.Session", { Id: id, Name: `Session of ${user}`, UserName: user });

/** An error with a message of the Base registry (DSP8011). */
export const errorBody = (messageId: string, message: string): object => ({
  error: {
    code: `Base.1.8.${messageId}`,
    message,
    "@Message.ExtendedInfo": [
      { "@odata.type": "#Message.v1_1_1.Message", MessageId: `Base.1.8.${messageId}`, Message: message },
    ],
  },
});

const link = (path: string): { readonly "@odata.id": string } => ({ "@odata.id": path });

const resource = (path: string, type: string, properties: object): readonly [string, object] => [
  path,
  { "@odata.id": path, "@odata.type": `#${type}`, ...properties },
];

const collection = (path: string, type: string, members: readonly string[]): readonly [string, object] =>
  resource(path, `${type}.${type}`, {
    Name: type.replace("Collection", " collection"),
    "Members@odata.count": members.length,
    Members: members.map(link),
  });
