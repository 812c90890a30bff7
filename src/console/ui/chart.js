// Charts, drawn by Chart.js, which is loaded with the first one. The legend is HTML: it has the
// figures as text, and the style sheet gives it the colors that the canvas then takes.
import { $, figure, html } from '../base/dom.js';
import { t } from '../base/text.js';

function redraw() {
	for (const chart of Object.values(window.Chart?.instances ?? {}))
		if (chart.canvas.isConnected) chart.update();
		else chart.destroy();
}
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);

// `legend` is [[name, total]]. `configure` gets functions that return the current colors.
function chart(type, label, legend, configure) {
	const item = ([name, total]) => html`<li><i></i>${name} <b>${figure(total)}</b></li>`;
	const made = html`<div class=${`chart ${type}-chart`}>
		<ul>${legend.map(item)}</ul>
		<div><canvas role="img" aria-label=${label}></canvas></div>
	</div>`.firstElementChild;
	const canvas = $('canvas', made);
	const colors = {
		series: i => getComputedStyle(made.querySelectorAll('i')[i ?? 0]).color,
		text: () => getComputedStyle(made).color,
		line: () => getComputedStyle(made).borderColor,
	};
	function draw() {
		const { defaults } = window.Chart;
		redraw();
		Object.assign(defaults, { animation: false, maintainAspectRatio: false });
		defaults.font.family = getComputedStyle(document.body).fontFamily;
		defaults.plugins.legend.display = false;
		if (canvas.isConnected) new window.Chart(canvas, { type, ...configure(colors) });
	}
	// The chart has a size and colors only once it is in the page.
	const observer = new ResizeObserver(() => {
		if (!made.isConnected) return;
		observer.disconnect();
		import('/chart.min.js').then(draw, () =>
			canvas.replaceWith(t('The chart could not be loaded. Reload the page.')),
		);
	});
	observer.observe(made);
	return made;
}

export const sum = values => values.reduce((total, value) => total + value, 0);

// `series` is [[name, values]]. A second one points down from the axis.
export function barChart(label, labels, series) {
	const legend = series.map(([name, values]) => [name, sum(values)]);
	const size = value => figure(Math.abs(value));
	return chart('bar', label, legend, ({ series: color, text, line }) => ({
		data: {
			labels,
			datasets: series.map(([name, values], i) => ({
				label: name,
				data: values.map(value => (i ? -value : value)),
				backgroundColor: () => color(i),
			})),
		},
		options: {
			interaction: { mode: 'index', intersect: false },
			plugins: {
				tooltip: { callbacks: { label: at => `${at.dataset.label}: ${size(at.raw)}` } },
			},
			scales: {
				x: {
					stacked: true,
					grid: { display: false, drawBorder: false },
					ticks: { color: text, maxRotation: 0, autoSkipPadding: 32 },
				},
				y: {
					stacked: true,
					grid: { color: line, drawBorder: false },
					ticks: { color: text, precision: 0, maxTicksLimit: 7, callback: size },
				},
			},
		},
	}));
}

// `parts` is [[name, value]].
export const ringChart = (label, parts) =>
	chart('doughnut', label, parts, ({ series }) => ({
		data: {
			labels: parts.map(([name]) => name),
			datasets: [
				{
					data: parts.map(([, value]) => value),
					backgroundColor: at => series(at.dataIndex),
					borderWidth: 0,
				},
			],
		},
		options: { cutout: '66%' },
	}));
