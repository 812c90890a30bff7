// A point on a map: enough to see a wrong sign. The map is an outline of the region around the
// point. If the registrar names a tile server, a closer map follows.
import { html } from './dom.js';

const [WIDTH, HEIGHT] = [336, 208];
const TILE = 256; // pixels
const OUTLINE_ZOOM = 4;
const TILE_ZOOM = 11;

// The place of a point in the picture of the whole world (Web Mercator)
function project(latitude, longitude, zoom) {
	const angle = (Math.max(-85, Math.min(85, latitude)) * Math.PI) / 180;
	const size = TILE * 2 ** zoom;
	return [
		(longitude / 360 + 0.5) * size,
		(0.5 - Math.asinh(Math.tan(angle)) / 2 / Math.PI) * size,
	];
}

// contrib/outline explains the file.
function pathOf(text) {
	let path = '';
	for (const line of text.split('\n').filter(one => one && one[0] !== '#')) {
		const steps = line.split(' ').map(Number);
		for (let i = 0, x = 0, y = 0; i < steps.length; i += 2) {
			[x, y] = [x + steps[i], y + steps[i + 1]];
			path +=
				(i ? 'L' : 'M') + project(y / 10, x / 10, OUTLINE_ZOOM).map(one => one.toFixed(1));
		}
	}
	return path;
}

function picture(point, zoom, contentOf) {
	const [x, y] = project(...point, zoom);
	const [left, top] = [x - WIDTH / 2, y - HEIGHT / 2];
	const svg = html`<svg class="map" role="img" aria-label=${`Map: ${point.join(', ')}`}></svg>`
		.firstElementChild;
	function draw(name, attributes) {
		const node = svg.appendChild(document.createElementNS(svg.namespaceURI, name));
		for (const pair of Object.entries(attributes)) node.setAttribute(...pair);
	}
	svg.setAttribute('viewBox', [left, top, WIDTH, HEIGHT].join(' '));
	contentOf(draw, left, top);
	draw('path', { class: 'point', d: `M${x} ${y}h0` });
	return svg;
}

const tiled = (point, address) =>
	picture(point, TILE_ZOOM, (draw, left, top) => {
		for (let x = Math.floor(left / TILE); x * TILE < left + WIDTH; x++)
			for (let y = Math.floor(top / TILE); y * TILE < top + HEIGHT; y++) {
				const href = address
					.replace('{z}', TILE_ZOOM)
					.replace('{x}', x & (2 ** TILE_ZOOM - 1))
					.replace('{y}', y);
				draw('image', { href, x: x * TILE, y: y * TILE, width: TILE, height: TILE });
			}
	});

const fetchText = path =>
	fetch(path).then(
		answer => (answer.ok ? answer.text() : ''),
		() => '',
	);
let sources; // fetched for the first map

export async function map(point) {
	sources ??= Promise.all([fetchText('outline.txt').then(pathOf), fetchText('tiles')]);
	const [d, tiles] = await sources;
	return html`${picture(point, OUTLINE_ZOOM, draw => draw('path', { d }))}
		${tiles && html`${tiled(point, tiles)}<p class="hint">Map: ${tiles.split('/')[2]}</p>`}`;
}
