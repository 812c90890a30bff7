// Reads and saves the reports that have totals (/v1/reports with `summary`).
import * as api from '../base/api.js';
import { saveFile } from '../base/dom.js';

// All rows of a report as `items`, with its `totals` and its days
export async function readReport(name, query) {
	const read = cursor =>
		api.get(`reports/${name}`, { ...query, summary: true, limit: api.PAGE_MAX, cursor });
	const report = await read();
	for (let page = report; page.next;) {
		page = await read(page.next);
		report.items.push(...page.items);
	}
	return report;
}

// Save the same rows and totals as a CSV file.
export async function saveReport(name, query, file) {
	const { pieces } = await api.getCsv(`reports/${name}`, { ...query, summary: true });
	saveFile(file, pieces);
}
