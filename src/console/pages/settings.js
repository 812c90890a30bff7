// The authority's settings: its name, logo and links, the registry's country, and its keys.
import * as api from '../base/api.js';
import { $, field, formError, html, refresh, refuse, submitting } from '../base/dom.js';
import { t } from '../base/text.js';
import { keepEdits, readVisit, writeVisit } from '../base/visit.js';
import { countryNote, readAuthority, readRegistry, registry } from '../model/session.js';
import { keyList } from '../ui/keys.js';

const LOGO_HEIGHTS = [96, 64, 48, 32, 24]; // pixels; a logo is at most four times as wide

// Draw an image as a small PNG. Only its pixels remain, and no script of an SVG file.
async function logoOf(file) {
	const [image, reader] = [new Image(), new FileReader()];
	reader.readAsDataURL(file);
	await new Promise(resolve => (reader.onloadend = resolve));
	image.src = reader.result;
	await image.decode();
	for (const height of LOGO_HEIGHTS) {
		const scale = height / Math.max(image.height, image.width / 4);
		const canvas = document.createElement('canvas');
		[canvas.width, canvas.height] = [image.width * scale, image.height * scale];
		const context = Object.assign(canvas.getContext('2d'), { imageSmoothingQuality: 'high' });
		context.drawImage(image, 0, 0, canvas.width, canvas.height);
		if (canvas.toDataURL().length <= registry.limits.logo_max) return canvas.toDataURL();
	}
}

const FIELDS = [
	{ label: t('Name'), name: 'name', dir: 'auto', hint: t('Every page shows it in its header.') },
	{
		label: t('Help link'),
		name: 'help_url',
		type: 'url',
		hint: t('Example: https://example.org/help'),
	},
	{ label: t('Sign-in link'), name: 'sign_on_url', hint: t('Example: /oauth2/start') },
	{ label: t('Sign-out link'), name: 'sign_out_url', hint: t('Example: /oauth2/sign_out') },
];

function countryForm() {
	const save = submitting(async ({ country }) => {
		await api.change('PATCH', 'registry', { country: country.trim().toUpperCase() || null });
		writeVisit('country');
		refresh(t('The country is saved.'));
	});
	const input = field({
		label: t('ISO code'),
		name: 'country',
		value: registry.country,
		hint: t('Two letters, such as US or DE; empty for none. Stored numbers stay as they are.'),
	});
	const form = html`<form class="country" novalidate @submit=${save}>
		<h2>${t('Country')}</h2>
		<p class="field">${countryNote()}</p>
		${input}${formError()}
		<p class="buttons"><button data-write>${t('Save the country')}</button></p>
	</form>`.firstElementChild;
	return keepEdits('country', form);
}

export async function settings(query) {
	const [saved, keys] = await Promise.all([readAuthority(), api.getAll('keys'), readRegistry()]);
	let logo;
	function chooseLogo(url) {
		writeVisit('logo', { url });
		showLogo(url);
	}
	function showLogo(url) {
		logo = url;
		preview.replaceChildren(
			url
				? html`<img class="logo" src=${url} alt=${t('Logo')}>
				<button type="button" @click=${() => chooseLogo(null)}>${t('Remove the logo')}</button>`
				: '',
		);
	}
	async function choose({
		target: {
			files: [file],
			form,
		},
	}) {
		if (!file) return;
		const url = await logoOf(file).catch(() => null);
		refuse(
			form,
			'logo',
			url ? '' : t('This image cannot be used. Choose a PNG, JPEG or SVG file.'),
		);
		if (url) chooseLogo(url);
	}
	const save = submitting(async values => {
		const texts = FIELDS.map(({ name }) => [name, values[name].trim() || null]);
		await api.change('PATCH', 'authority', { ...Object.fromEntries(texts), logo });
		for (const name of ['profile', 'logo']) writeVisit(name);
		await readAuthority();
		refresh(t('Saved. Everybody sees it now.'));
	});
	const [name, help, ...signOn] = FIELDS.map(one => field({ ...one, value: saved[one.name] }));
	const file = field({
		label: t('Logo'),
		name: 'logo',
		type: 'file',
		accept: 'image/*',
		'@change': choose,
	});
	const page = html`<h1>${t('Settings')}</h1>
		<div class="two profile">
			<form novalidate @submit=${save}>
				<h2>${t('Public profile')}</h2>
				${name}${help}${file}<p class="buttons" id="logo"></p>
				<h2>${t('Single sign-on')}</h2>
				${signOn}${formError()}
				<p class="buttons"><button class="main" data-write>${t('Save')}</button></p>
			</form>
			<section>${countryForm()}${keyList(
				keys.filter(key => !key.ocn),
				undefined,
				query.get('key'),
			)}</section>
		</div>`;
	const preview = $('#logo', page);
	showLogo((readVisit('logo') ?? { url: saved.logo }).url);
	keepEdits('profile', $('form', page));
	return page;
}
