// A file for the Import page, and the questions about how to read it. The registrar gets the file's
// bytes as they are, and says what it cannot know from them. Only then does a question appear.
import * as api from '../base/api.js';
import { Problem } from '../base/api.js';
import { $, field, html, readText } from '../base/dom.js';
import { t } from '../base/text.js';

const LINE_CHARS = 500; // of the line that shows the encoding
const CHOICE_CHARS = 80; // of a line in a menu

// By the names of iconv. Those of Windows come first, because Excel saves CSV in them.
const ENCODINGS = {
	'utf-8': t('Unicode'),
	'windows-1252': t('Western European'),
	'windows-1250': t('Central European'),
	'windows-1257': t('Baltic'),
	'windows-1251': t('Cyrillic'),
	'windows-1253': t('Greek'),
	'windows-1254': t('Turkish'),
	'windows-1255': t('Hebrew'),
	'windows-1256': t('Arabic'),
	'windows-874': t('Thai'),
	'windows-1258': t('Vietnamese'),
	'windows-31j': t('Japanese, Shift JIS'),
	cp949: t('Korean'),
	gbk: t('Simplified Chinese'),
	big5: t('Traditional Chinese'),
	macintosh: t('Western European'),
	'iso-8859-2': t('Central European'),
	'koi8-r': t('Cyrillic'),
	'utf-16le': t('Unicode'),
};
const BROWSER_NAMES = { cp949: 'euc-kr' };

const UNANSWERED = ['', t('Choose …')];

// The field for each parameter that a refusal may advise
const QUESTIONS = {
	charset: () => ({
		label: t('Encoding'),
		options: Object.entries(ENCODINGS).map(([name, script]) => [name, `${script} (${name})`]),
	}),
	worksheet: ({ worksheets }) => ({
		label: t('Worksheet'),
		options: [UNANSWERED, ...worksheets.map(name => [name, name])],
	}),
	dates: () => ({
		label: t('Order of day and month'),
		options: [
			UNANSWERED,
			['dmy', t('Day first: 03/04/2026 is 3 April')],
			['mdy', t('Month first: 03/04/2026 is 4 March')],
		],
	}),
	country: () => ({
		label: t('Country of the numbers without +'),
		hint: t('Two letters, such as US or DE. Then press Enter.'),
	}),
};

export class TableFile {
	#bytes;
	#place; // the element that has the questions
	#answers = {}; // by the name of the parameter
	#invalidLine; // the last line that was invalid in the selected encoding
	#sample; // the registrar's description of the columns, for these answers

	// Copy a file, so that what is imported is what was previewed.
	static async open(file, place) {
		const made = Object.assign(new TableFile(), { name: file.name });
		[made.#bytes, made.#place] = [new Blob([await file.arrayBuffer()]), place];
		return made;
	}

	// The body of a request
	get csv() {
		const { charset = 'utf-8' } = this.#answers;
		return new Blob([this.#bytes], { type: `text/csv; charset=${charset}` });
	}

	// The parameters of an import, once the columns have been read
	get options() {
		const { worksheet, dates, country } = this.#answers;
		return { worksheet, dates, country, heading_line: this.#sample.heading_line };
	}

	// The file's columns. They are the same array until an answer changes them.
	async columns() {
		if (this.#sample) return this.#sample.columns;
		const { worksheet, heading_line } = this.#answers;
		await this.#showInvalidLine();
		this.#sample = await api
			.post('imports/columns', this.csv, { worksheet, heading_line })
			.catch(async problem => {
				await this.askAbout([problem]);
				api.atField(heading_line ? 'heading_line' : 'file')(problem);
			});
		this.#askForHeadings();
		return this.#sample.columns;
	}

	// Show the questions that some refusals raise, and return the name of a new one. It throws a
	// Problem if nothing of the file can be read without an answer.
	async askAbout(refusals) {
		let added;
		for (const { advice, detail, line = advice?.line } of refusals) {
			const name = advice?.parameter;
			if (!QUESTIONS[name]) continue;
			if (!this.#field(name)) this.#ask((added = name), QUESTIONS[name](advice));
			if (name === 'worksheet') throw new Problem(api.sentence(detail), name);
			if (name !== 'charset') continue;
			this.#invalidLine = line;
			await this.#showInvalidLine();
			throw new Problem(
				t(
					'Line {line} is not text in this encoding. Choose another, or save the file as an Excel workbook.',
					{ line },
				),
				name,
			);
		}
		return added;
	}

	#field = name => $(`[name=${name}]`, this.#place)?.closest('.field');

	#ask(name, question) {
		const onChange = ({ target }) => this.#answer(name, target.value);
		const made = field({ ...question, name, '@change': onChange });
		if (this.#field(name)) this.#field(name).replaceWith(made);
		else this.#place.append(made);
	}

	#answer(name, value) {
		this.#answers[name] = name === 'country' ? value.trim().toUpperCase() : value;
		if (name === 'dates' || name === 'country') return;
		this.#sample = undefined;
		// Another worksheet has other lines, and may write its dates and numbers differently.
		for (const other of name === 'worksheet' ? ['heading_line', 'dates', 'country'] : []) {
			delete this.#answers[other];
			this.#field(other)?.remove();
		}
	}

	// Most encodings accept any bytes, so only a reader can tell which one is right.
	async #showInvalidLine() {
		const [line, { charset }] = [this.#invalidLine, this.#answers];
		if (!line) return;
		const text = await readText(this.#bytes, BROWSER_NAMES[charset] ?? charset);
		const shown = text.split(/\r\n?|\n/, line)[line - 1]?.slice(0, LINE_CHARS);
		$('.hint', this.#field('charset')).replaceChildren(
			html`${t('Choose the one in which line {line} reads correctly:', { line })}
				<samp><bdi>${shown}</bdi></samp>`,
		);
	}

	// Ask if the registrar has skipped lines. Also ask if it knows none of the columns, because it
	// may then have taken a title for the headings.
	#askForHeadings() {
		const { columns, heading_line: taken, first_lines: lines } = this.#sample;
		const isClear = taken === lines[0].line && (!lines[1] || columns.some(one => one.name));
		if (isClear && !this.#field('heading_line')) return;
		this.#ask('heading_line', {
			label: t('Line with the headings'),
			hint: t('The lines above it are skipped.'),
			options: lines.map(({ line, text }) => [
				line,
				`${line}: ${text.slice(0, CHOICE_CHARS)}`,
			]),
			value: taken,
		});
	}
}
