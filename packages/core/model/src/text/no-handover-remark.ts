/** Begins the remark of a migration whose hosts cannot forward frames. It applies to every migration between them. */
export const noHandoverRemark = "packets for the paused guest are not forwarded to the target";
