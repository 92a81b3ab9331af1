import { useLocation, useNavigate } from "react-router";

export function useClose(): () => void {
  const navigate = useNavigate();
  const { key } = useLocation();
  // React Router uses this key for the first entry of its history.
  const isFirst = key === "default";
  return () => void (isFirst ? navigate("/") : navigate(-1));
}
