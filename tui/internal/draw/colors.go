package draw

// The inks.
const (
	inkFocus  ink = 39  // the title of the pane that keys go to
	inkMarked ink = 236 // behind the line where the stepper is
	inkQuiet  ink = 245 // what is read second
	inkLine   ink = 240 // borders
	inkHere   ink = 38  // where one is, and what one can press

	inkGood    ink = 71
	inkWanting ink = 172
	inkTrouble ink = 167
	inkMoves   ink = 134

	inkCode        ink = 73
	inkKeyword     ink = 146
	inkLiteral     ink = 108
	inkVariable    ink = 74
	inkPState      ink = 139
	inkDepot       ink = 179
	inkOperation   ink = 110
	inkPartitioner ink = 75
)

// pigments are the inks. Strong ones mean something; those of code are weaker, so that the eye goes to what happens.
// Hues of keys lie between those that have a meaning.
var pigments = map[ink]pigment{
	inkFocus:  {hue: 235, chroma: 0.14, contrast: 4.7, basic: [3]string{"36", "96", "34"}, bare: "7"},
	inkMarked: {hue: 240, chroma: 0.03, contrast: 1.22, basic: [3]string{"1", "1", "1"}, bare: "1"},
	inkQuiet:  {hue: 250, chroma: 0.01, contrast: 3.4, basic: [3]string{"2", "2", "2"}, bare: "2"},
	inkLine:   {hue: 250, chroma: 0.01, contrast: 1.5, basic: [3]string{"2", "2", "2"}, bare: "2"},
	inkHere:   {hue: 235, chroma: 0.14, contrast: 4.7, basic: [3]string{"36", "96", "34"}},

	inkGood:    {hue: 150, chroma: 0.15, contrast: 4.6, basic: [3]string{"32", "92", "34"}},
	inkWanting: {hue: 80, chroma: 0.15, contrast: 4.6, basic: [3]string{"33", "93", "35"}},
	inkTrouble: {hue: 25, chroma: 0.18, contrast: 4.6, basic: [3]string{"31", "91", "31"}},
	inkMoves:   {hue: 310, chroma: 0.15, contrast: 4.6, basic: [3]string{"35", "95", "35"}},

	inkCode:        {hue: 210, chroma: 0.07, contrast: 4.8, basic: [3]string{"36", "96", "34"}},
	inkKeyword:     {hue: 280, chroma: 0.05, contrast: 4.6, basic: [3]string{"1", "1", "1"}},
	inkLiteral:     {hue: 140, chroma: 0.05, contrast: 4.7, basic: [3]string{"32", "92", "30"}},
	inkVariable:    {hue: 225, chroma: 0.09, contrast: 4.8, basic: [3]string{"36", "96", "34"}},
	inkPState:      {hue: 320, chroma: 0.11, contrast: 4.8, basic: [3]string{"35", "95", "35"}},
	inkDepot:       {hue: 75, chroma: 0.10, contrast: 4.8, basic: [3]string{"33", "93", "31"}},
	inkOperation:   {hue: 190, chroma: 0.07, contrast: 4.8, basic: [3]string{"94", "96", "94"}},
	inkPartitioner: {hue: 255, chroma: 0.12, contrast: 4.8, basic: [3]string{"1", "1", "1"}, bare: "1"},

	215: {hue: 55, chroma: 0.15, contrast: 4.8, basic: [3]string{"33", "93", "34"}},
	176: {hue: 335, chroma: 0.15, contrast: 4.8, basic: [3]string{"35", "95", "35"}},
	79:  {hue: 180, chroma: 0.13, contrast: 5.4, basic: [3]string{"36", "96", "31"}},
	141: {hue: 295, chroma: 0.15, contrast: 4.6, basic: [3]string{"94", "91", "94"}},
	149: {hue: 118, chroma: 0.15, contrast: 5.4, basic: [3]string{"32", "92", "34"}},
	211: {hue: 5, chroma: 0.14, contrast: 4.7, basic: [3]string{"31", "93", "35"}},
	111: {hue: 268, chroma: 0.14, contrast: 4.7, basic: [3]string{"96", "96", "31"}},
	222: {hue: 95, chroma: 0.11, contrast: 6, basic: [3]string{"95", "92", "94"}},
}
