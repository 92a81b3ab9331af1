export const ruleLimits = {
  namesInError: 20,
} as const;
