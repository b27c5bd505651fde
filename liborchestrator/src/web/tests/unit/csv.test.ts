import { expect, test } from 'vitest';
import { csv } from '../../src/csv.ts';

test('quotes, commas, line breaks and formulas stay text', () => {
  expect(csv([['a "b", c\nd', '=1+1'], [' @x', '']])).toBe(`\uFEFF"a ""b"", c\nd","'=1+1"\r\n"' @x",""\r\n`);
});
