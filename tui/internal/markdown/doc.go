// Package markdown renders the Markdown of lessons, tasks and hints as styled terminal lines.
//
// Package lessons parses a whole document, and a [Renderer] draws its blocks. Prose and code are wrapped to the
// requested width. Diagrams are never wrapped, so a rendered line can be wider than requested; [OverwideLines] finds
// such lines for course authors.
//
// [Search] finds a phrase in rendered lines, and [PlainText] strips the markup for searches across lessons.
package markdown
