// Chromium, and what every page must satisfy in it.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium, type Browser, type Locator, type Page } from 'playwright-core';
import { expect } from 'vitest';

const pictures = process.env['ORCHESTRATOR_SCREENSHOTS'];
const checksAllViews = process.env['ORCHESTRATOR_ALL_VIEWS'] !== undefined;
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export function launch(): Promise<Browser> {
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  const args = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run', '--disable-gpu'];
  return chromium.launch({ executablePath, args: [...args, '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'] });
}

export async function unfold(page: Page, title: string): Promise<Locator> {
  const summary = page.locator('summary', { hasText: title });
  await summary.click();
  return summary.locator('..');
}

export const fact = (page: Page, label: string): Locator => page.locator(`dt:text-is("${label}") + dd`);

export async function carryOut(page: Page, title: string, fields: Record<string, string> = {}): Promise<void> {
  const form = await unfold(page, title);
  for (const [label, text] of Object.entries(fields)) await form.getByLabel(label).fill(text);
  await form.getByRole('button').click();
}

// In both themes and three widths nothing sticks out, and axe finds nothing. Each run of axe takes a second, so only
// ORCHESTRATOR_ALL_VIEWS has it check every combination.
export async function expectAccessible(page: Page, name: string): Promise<void> {
  await page.locator('body', { hasNotText: 'Loading' }).waitFor();
  await page.evaluate(axe);
  for (const width of [1440, 794, 390]) {
    await page.setViewportSize({ width, height: 900 });
    for (const colorScheme of ['light', 'dark'] as const) {
      const view = `${name}-${width}-${colorScheme}`;
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      if (pictures) await page.screenshot({ path: `${pictures}/${view}.png`, fullPage: true });
      expect.soft(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), view).toBeLessThanOrEqual(0);
      if (!checksAllViews && width !== (colorScheme === 'light' ? 1440 : 390)) continue;
      const found = await page.evaluate(async (onlyColours) => {
        const { axe: checker } = globalThis as unknown as { axe: typeof import('axe-core') };
        const rules = onlyColours ? { runOnly: ['color-contrast', 'link-in-text-block'] } : { rules: { 'target-size': { enabled: true } } };
        const result = await checker.run({ ...rules, resultTypes: ['violations'] });
        return result.violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' ')}`);
      }, checksAllViews && colorScheme === 'dark');
      expect.soft(found, view).toEqual([]);
    }
  }
}

// Tab leads to every control that is shown, and each shows that it has the focus.
export async function expectReachableByKeyboard(page: Page, name: string): Promise<void> {
  const controls = page.locator('a[href], button:enabled, input, select, summary, [tabindex="0"]').filter({ visible: true });
  const total = await controls.evaluateAll((all) => {
    for (const control of all) {
      control.setAttribute('data-missed', '');
      control.addEventListener('focus', () => getComputedStyle(control).outlineStyle !== 'none' && control.removeAttribute('data-missed'));
    }
    return all.length;
  });
  const left = page.locator('[data-missed]');
  // A field for a date takes several presses.
  for (let presses = 0; presses < 3 * total && (await left.count()) > 0; ++presses) await page.keyboard.press('Tab');
  expect.soft(await left.evaluateAll((all) => all.map((control) => control.outerHTML)), name).toEqual([]);
}
