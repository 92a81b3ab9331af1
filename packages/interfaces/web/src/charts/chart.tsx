import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { unknown } from "../show/units.ts";
import { Plot } from "./plot.tsx";
import "../table/data-table.css";
import "./chart.css";
import type { ChartProps } from "./plot.tsx";

export function Chart(props: ChartProps) {
  const { title, summary, lines, band } = props;
  const [isTable, setTable] = useState(false);
  return (
    <figure className="tl-chart">
      <figcaption>
        <span className="tl-chart__title">{title}</span>
        <Button variant="link" size="sm" isInline aria-pressed={isTable} onClick={() => setTable(!isTable)}>
          {isTable ? "View as chart" : "View as table"}
        </Button>
      </figcaption>
      <p className="tl-chart__summary tl-subtle">{summary}</p>
      {isTable ? (
        <Rows {...props} />
      ) : (
        <>
          <Plot {...props} />
          <ul className="tl-chart__lines">
            {lines.map((line) => (
              <li key={line.title} data-tone={line.tone} data-area={line.isArea}>
                {line.title}
              </li>
            ))}
            {band !== undefined && <li data-tone="band">{band.title}</li>}
          </ul>
        </>
      )}
    </figure>
  );
}

function Rows({ title, x, y, lines, band }: ChartProps) {
  const shown = (value: number | null | undefined): string =>
    value === null || value === undefined ? unknown : y.format(value);
  return (
    <div className="tl-table tl-chart__rows" role="region" aria-label={title} tabIndex={0}>
      <table>
        <caption>{title}</caption>
        <thead>
          <tr>
            {[x.title, ...lines.map((line) => line.title), ...(band === undefined ? [] : [band.title])].map((each) => (
              <th key={each} scope="col" className="tl-number">
                {each}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {x.values.map((value, at) => (
            <tr key={`${value} ${at}`}>
              <td className="tl-number">{x.format(value)}</td>
              {lines.map((line) => (
                <td key={line.title} className="tl-number">
                  {shown(line.values[at])}
                </td>
              ))}
              {band !== undefined && (
                <td className="tl-number">
                  {shown(band.lower[at])} to {shown(band.upper[at])}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
