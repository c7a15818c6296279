const css = require('@eslint/css').default;
const js = require('@eslint/js');
const html = require('@html-eslint/eslint-plugin');
const globals = require('globals');

module.exports = [
    {
        files: ['**/*.js'],
        rules: {
            ...js.configs.recommended.rules,
            'eqeqeq': 'error',
            'max-len': ['error', 140],
            'max-lines': ['error', 400],
            'max-lines-per-function': ['error', 70],
            'no-eval': 'error',
            'no-var': 'error',
            'prefer-const': 'error',
        },
    },
    {
        files: ['src/**/*.js'],
        languageOptions: { globals: globals.browser },
        rules: {
            'no-shadow': 'error',
            'no-restricted-properties': ['error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({ property }))],
        },
    },
    { files: ['**/*.js'], ignores: ['src/**'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
    // A translation has a line for each text.
    { files: ['src/**/texts-*.js'], rules: { 'max-lines': 'off' } },
    // These also hand functions to the browser.
    { files: ['tests/console/*.js'], languageOptions: { globals: globals.browser } },
    { files: ['**/*.html'], plugins: { html }, language: 'html/html', rules: html.configs.recommended.rules },
    {
        files: ['**/*.css'],
        plugins: { css },
        language: 'css/css',
        rules: {
            ...css.configs.recommended.rules,
            'css/use-baseline': ['error', { available: 'newly', allowProperties: ['accent-color', 'resize'] }],
        },
    },
];
