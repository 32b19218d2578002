// Package argocd runs the scripts of config/argocd as Argo CD does.
package argocd

import (
	"fmt"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// run executes a script that sees an object and the parameters of an action, and returns what the script does. Argo CD
// gives scripts no libraries but these, and of os only the time.
func run(script string, object map[string]any, parameters map[string]any) (any, error) {
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	for name, open := range map[string]lua.LGFunction{
		lua.LoadLibName: lua.OpenPackage, lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable,
	} {
		l.Push(l.NewFunction(open))
		l.Push(lua.LString(name))
		l.Call(1, 0)
	}
	l.PreloadModule(lua.OsLibName, func(l *lua.LState) int {
		l.Push(l.SetFuncs(l.NewTable(), map[string]lua.LGFunction{"date": date}))
		return 1
	})
	l.SetGlobal("obj", toLua(l, object))
	if parameters != nil {
		l.SetGlobal("actionParams", toLua(l, parameters))
	}
	if err := l.DoString(script); err != nil {
		return nil, fmt.Errorf("run the script: %w", err)
	}
	return fromLua(l.Get(-1)), nil
}

// date knows the formats that the scripts use. cli_test.go runs them with Argo CD's own.
func date(l *lua.LState) int {
	layout := map[string]string{"!%Y-%m-%dT%XZ": time.RFC3339, "!argocd-%Y%m%d-%H%M%S": "argocd-20060102-150405"}[l.CheckString(1)]
	if layout == "" {
		l.RaiseError("the test does not know the format %s", l.CheckString(1))
	}
	l.Push(lua.LString(time.Now().UTC().Format(layout)))
	return 1
}

func toLua(l *lua.LState, value any) lua.LValue {
	switch v := value.(type) {
	case map[string]any:
		table := l.NewTable()
		for key, field := range v {
			table.RawSetString(key, toLua(l, field))
		}
		return table
	case []any:
		table := l.NewTable()
		for _, item := range v {
			table.Append(toLua(l, item))
		}
		return table
	case string:
		return lua.LString(v)
	case float64:
		return lua.LNumber(v)
	case bool:
		return lua.LBool(v)
	default:
		return lua.LNil
	}
}

// fromLua converts a table with a first item to a list. An empty table becomes an object: Lua has no difference.
func fromLua(value lua.LValue) any {
	switch v := value.(type) {
	case *lua.LTable:
		if v.Len() > 0 {
			list := make([]any, 0, v.Len())
			v.ForEach(func(_, item lua.LValue) { list = append(list, fromLua(item)) })
			return list
		}
		object := map[string]any{}
		v.ForEach(func(key, field lua.LValue) { object[key.String()] = fromLua(field) })
		return object
	case lua.LString:
		return string(v)
	case lua.LNumber:
		return float64(v)
	case lua.LBool:
		return bool(v)
	default:
		return nil
	}
}
