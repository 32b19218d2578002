package driver

import (
	"errors"
	"net"
	"net/http"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// firstResendPause doubles with each failure, so a lasting error is reported after about 4 seconds.
const firstResendPause = 500 * time.Millisecond

// chooseResendPause returns how long to wait after the attempt with this number; 0 if it is the last one.
func chooseResendPause(response *http.Response, err error, attempt int) time.Duration {
	if attempt >= countAttempts(response, err) {
		return 0
	}
	return wait.Jitter(firstResendPause<<(attempt-1), 0.5)
}

// countAttempts returns how many attempts a request gets if it keeps ending this way. A slower failure gets fewer.
// Google advises repeating a request after 408 and any 5xx (cloud.google.com/storage/docs/retry-strategy).
func countAttempts(response *http.Response, err error) int {
	network, ofNetwork := errors.AsType[net.Error](err)
	switch {
	case errors.Is(err, errSilent):
		return 3
	case ofNetwork && network.Timeout(): // connecting has already taken up to 30 s
		return 1
	case err != nil:
		return 4
	case response.StatusCode == http.StatusRequestTimeout, response.StatusCode >= http.StatusInternalServerError:
		return 4
	default:
		return 1
	}
}
