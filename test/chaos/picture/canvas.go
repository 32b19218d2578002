package picture

import (
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// Sizes in pixels.
const (
	width, left, right = 1500, 90, 90
	line, letter       = 18, 7
)

const (
	lightBlue = "#a9cbe8"
	blue      = "#1f5fa8"
	violet    = "#b07cd1"
	grey      = "#9e9e9e"
	lightGrey = "#e4e4e4"
	green     = "#5aa469"
	orange    = "#f5a742"
	red       = "#e53935"
)

// canvas is filled from top to bottom. Time runs from left to right.
type canvas struct {
	// Y is where the next row begins.
	Width, Y float64
	Boxes    []box
	Texts    []text
	length   time.Duration
}

type box struct {
	X, Y, W, H    float64
	Colour, Title string
}

type text struct {
	X, Y float64
	Text string
}

// labelled is a bar with words on it.
type labelled struct {
	history.Span
	label, title, colour string
}

func moment(at time.Duration) history.Span { return history.Span{From: at, To: at} }

func (c *canvas) x(at time.Duration) float64 {
	return left + (width-left-right)*float64(at)/float64(max(c.length, 1))
}

// bar draws a span, so many pixels below the top of the row.
func (c *canvas) bar(span history.Span, below, height float64, colour, title string) {
	x := c.x(span.From)
	c.Boxes = append(c.Boxes, box{x, c.Y + below, max(1, c.x(span.To)-x), height, colour, title})
}

func (c *canvas) write(x, below float64, words string) {
	c.Texts = append(c.Texts, text{x, c.Y + below + 13, words})
}

// endRow names the row, and moves below it.
func (c *canvas) endRow(name string, height float64) {
	c.write(8, 0, name)
	c.Y += height + 8
}

// lanes draws a row with as many lines as it takes to keep the labels apart.
func (c *canvas) lanes(name string, bars []labelled) {
	ends := []float64{0}
	for _, b := range bars {
		x := c.x(b.From)
		lane := slices.IndexFunc(ends, func(end float64) bool { return end <= x })
		if lane < 0 {
			lane, ends = len(ends), append(ends, 0)
		}
		ends[lane] = max(c.x(b.To), x+float64(letter*(len(b.label)+1)))
		c.bar(b.Span, float64(lane*line), line-1, b.colour, b.title)
		c.write(x+3, float64(lane*line), b.label)
	}
	c.endRow(name, float64(len(ends)*line))
}
