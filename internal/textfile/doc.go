// Package textfile reads source files in the encodings that editors, PowerShell and sync tools produce.
//
// [Text] normalizes the encoding and the line endings, so the rest of the program handles only UTF-8 with "\n".
// [ReadFile] also enforces a size limit, and refuses a directory or a named pipe without blocking. Text does not guess
// legacy encodings: it leaves invalid UTF-8 for the caller to report. [Diagnose] names a Markdown fence or mixed line
// endings as the cause of a syntax error.
package textfile
