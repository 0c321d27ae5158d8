package heartwood.lua.runtime;

/** A value that can be called: a script's function or a native one. */
public abstract sealed class LuaFunction extends Numbered permits Closure, NativeFunction {}
