import "./without-eval.ts";
import "@patternfly/react-core/dist/styles/base.css";
import "./look.css";
import { createRoot } from "react-dom/client";
import { assert } from "@trunkline/model";
import { App } from "./app/app.tsx";
import { applyTheme } from "./frame/theme.ts";

applyTheme();
const root = document.getElementById("root");
assert(root !== null, "index.html has an element called root");
createRoot(root).render(<App />);
