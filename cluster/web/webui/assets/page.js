// Polls the current page while it is visible and patches the parts that changed, preserving focus, selection and form
// input. If the node does not respond, it shows a notice and keeps retrying.
const every = 2000
const parser = new DOMParser()
const get = id => document.getElementById(id)
const version = d => d.querySelector("meta[name=version]").content

// The node draws clock times in the browser's time zone.
const zone = Intl.DateTimeFormat().resolvedOptions().timeZone + "|" + -new Date().getTimezoneOffset()
const root = document.querySelector("meta[name=root]").content
document.cookie = `ramaworkshop-zone=${zone}; path=${root}; max-age=31536000; samesite=lax`

function become(now, next) {
	if (now.nodeType !== next.nodeType || now.nodeName !== next.nodeName || now.id !== next.id) {
		now.replaceWith(next)
		return
	}
	if (now.nodeType !== Node.ELEMENT_NODE) {
		if (now.nodeValue !== next.nodeValue) now.nodeValue = next.nodeValue
		return
	}
	if (now.matches("details.live")) next.open = now.open
	else if (now.matches("form, details") && (now.contains(document.activeElement) || now.open)) return
	if (now.matches("pre") && !getSelection().isCollapsed && getSelection().containsNode(now, true)) return
	for (const a of [...now.attributes]) if (!next.hasAttribute(a.name)) now.removeAttribute(a.name)
	for (const a of next.attributes) if (now.getAttribute(a.name) !== a.value) now.setAttribute(a.name, a.value)
	if (now.matches("[data-keyed]")) return becomeRows(now, next)
	const old = [...now.childNodes], fresh = [...next.childNodes]
	fresh.forEach((f, i) => i < old.length ? become(old[i], f) : now.append(f))
	old.slice(fresh.length).forEach(o => o.remove())
}

// A row is identified by its ID, or by the link or the text in its first cell.
const keyOf = row => row.id || row.firstElementChild?.querySelector("a")?.getAttribute("href") ||
	row.firstElementChild?.textContent

// becomeRows matches sorted rows by their keys. It moves none, so the focus and the selection stay with their key.
function becomeRows(now, next) {
	const fresh = [...next.children], keys = new Set(fresh.map(keyOf))
	for (const row of [...now.children]) if (!keys.has(keyOf(row))) row.remove()
	fresh.forEach((row, i) => {
		const old = now.children[i]
		if (old && keyOf(old) === keyOf(row)) become(old, row)
		else now.insertBefore(row, old ?? null)
	})
	while (now.children.length > fresh.length) now.lastElementChild.remove()
}

// follow calls change and keeps the log scrolled to its end, unless the user has scrolled up.
function follow(change) {
	const was = get("log")
	const atEnd = !was || was.scrollTop + was.clientHeight > was.scrollHeight - 20
	change()
	const log = get("log")
	if (log && atEnd) log.scrollTop = log.scrollHeight
}

let lostSince = 0, leaves = 0
addEventListener("beforeunload", () => leaves = Date.now())

async function look() {
	try {
		const answer = await fetch(location.href, {headers: {"X-Again": "1"}, signal: AbortSignal.timeout(10 * every)})
		const next = parser.parseFromString(await answer.text(), "text/html")
		// The node may have been upgraded, and its pages need the matching script.
		if (version(next) !== version(document) && !document.activeElement.matches("input, select")) {
			location.reload()
			return
		}
		follow(() => ["cluster", "main"].forEach(id => become(get(id), next.getElementById(id))))
		document.title = next.title
		dispatchEvent(new Event("refreshed"))
		lostSince = 0
	} catch {
		if (Date.now() - leaves < every) return // the browser is navigating to another page
		if (!lostSince) get("since").textContent = new Date(lostSince = Date.now()).toLocaleTimeString()
	}
	get("lost").hidden = !lostSince
}

let timer, looks = false

async function again() {
	if (looks) return
	clearTimeout(timer)
	looks = true
	if (!document.hidden && !("still" in get("main").dataset)) await look()
	looks = false
	timer = setTimeout(again, lostSince && Date.now() - lostSince > 30 * every ? 5 * every : every)
}

follow(() => {})
timer = setTimeout(again, 300) // refresh early, for workers that missed the initial rendering
document.addEventListener("visibilitychange", again)

addEventListener("keydown", e => {
	const find = document.querySelector("input[type=search]")
	if (e.key === "/" && find && !e.target.matches("input, select")) {
		e.preventDefault()
		find.focus()
	}
})
